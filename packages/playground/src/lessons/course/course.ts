import type { CourseEntry } from '../lesson.ts';

/** All lessons, in order. Links refer to a lesson by its number, which counts from 1. */
export const course: readonly CourseEntry[] = [
  {
    title: { en: 'A tree of small data', zh: '数据树与节点类型' },
    load: async () => (await import('./01-tree.ts')).treeLesson,
  },
  {
    title: { en: 'Read the Stat', zh: '读懂 Stat' },
    load: async () => (await import('./02-stat.ts')).statLesson,
  },
  {
    title: { en: 'Watches', zh: '监听' },
    load: async () => (await import('./03-watches.ts')).watchesLesson,
  },
  {
    title: { en: 'Sessions', zh: '会话与临时节点' },
    load: async () => (await import('./04-sessions.ts')).sessionsLesson,
  },
  {
    title: { en: 'The first leader', zh: '启动时的选举' },
    load: async () => (await import('./05-first-leader.ts')).firstLeaderLesson,
  },
  {
    title: { en: 'The leader dies', zh: 'Leader 宕机之后' },
    load: async () => (await import('./06-leader-dies.ts')).leaderDiesLesson,
  },
  {
    title: { en: 'A write', zh: '一次写入与 zxid' },
    load: async () => (await import('./07-write.ts')).writeLesson,
  },
  {
    title: { en: 'ZAB’s four phases', zh: 'ZAB 的四个阶段' },
    load: async () => (await import('./08-phases.ts')).phasesLesson,
  },
  {
    title: { en: 'Partition', zh: '网络分区' },
    load: async () => (await import('./09-partition.ts')).partitionLesson,
  },
  {
    title: { en: 'Roles', zh: '三种角色' },
    load: async () => (await import('./10-roles.ts')).rolesLesson,
  },
  {
    title: { en: 'A lock', zh: '用顺序节点实现分布式锁' },
    load: async () => (await import('./11-lock.ts')).lockLesson,
  },
  {
    title: { en: 'Configuration, names, discovery', zh: '配置中心、命名服务、服务发现' },
    load: async () => (await import('./12-patterns.ts')).patternsLesson,
  },
];
