/** The texts of the time slider and of past states. */
export const pastTexts = {
  Now: '现在',
  'In the past': '过去',
  'Time of the tree': '节点树的时间',
  'Back to now': '回到现在',
  'One change back': '后退一次变更',
  'The tree before': '变更前的节点树',
  'The tree after': '变更后的节点树',
  '`{path}` did not exist at that time.': '`{path}` 当时不存在。',
  'This member no longer has that state.': '此成员已不再保留该状态。',
  'You need READ in every ACL that the znode has had since. If this member no longer knows them all, only the superuser can read it.':
    '该节点此后的每个 ACL 都必须授予你读权限。如果此成员已不掌握其中某些 ACL，则只有超级用户可以读取。',
};
