/** The texts of the time slider, of past states and of undo. */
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
  'and {count} below it': '及其下 {count} 个节点',
  '{count} {count|znode|znodes} below it': '其下 {count} 个节点',
  'The id of this change is `{change}`.': '此变更的 ID 是 `{change}`。',
  copy: '复制',
  move: '移动',
  import: '导入',
  undo: '撤销',
  Undo: '撤销',
  'Undo the change of {path}': '撤销 {path} 的变更',
  'To undo, sign in as a superuser.': '如需撤销，请以超级用户身份登录。',
  'This change cannot be undone.': '无法撤销此变更。',
  'This change is already undone.': '此变更已被撤销。',
  'This change has already taken back {zxid}. Undoing it writes that value again.':
    '此变更已经撤销了 {zxid}。撤销它将再次写入当时的值。',
  'These znodes are in the way. If a later change is the cause, undo that first.':
    '这些节点与此冲突。如果是之后的变更所致，请先撤销该变更。',
  '{path} was deleted later. Undo that first.': '{path} 在此之后被删除。请先撤销该删除。',
  '{part} was deleted with {path}, and can only return with it.':
    '{part} 是随 {path} 一起删除的，只能随它一起恢复。',
  'Changes of {path}': '{path} 的变更',
  'This brings back {count} {count|znode|znodes}.': '将恢复 {count} 个节点。',
  'This restores the earlier data or ACL of {count} {count|znode|znodes}.':
    '将还原 {count} 个节点先前的数据或 ACL。',
  'This deletes {count} {count|znode|znodes}.': '将删除 {count} 个节点。',
  '{count} {count|ephemeral does|ephemerals do} not return.': '{count} 个临时节点不会恢复。',
  'Later changes of other JSON keys stay.': '其他 JSON 键之后的变更将保留。',
  'Versions will be lower than before.': '版本号将低于先前的值。',
  'It is one transaction: all or nothing.': '这是一个事务：要么全部生效，要么全不生效。',
  'It takes {count} transactions, so clients can see a part of it.':
    '需要 {count} 个事务，因此客户端可能看到部分结果。',
  'This is only a part of a deletion in {path}.': '这只是 {path} 中一次删除的一部分。',
  'This member has no earlier change of `{path}`.': '此成员没有 `{path}` 更早的变更。',
  'The change is undone.': '变更已撤销。',
  'What returns': '要恢复的内容',
  '{count} {count|znode|znodes} since {time}': '自 {time} 起的 {count} 个节点',
  'This session had deleted other znodes here before. The log does not tell whether they belong to this deletion. Choose what returns.':
    '此会话之前还在这里删除过其他节点。从日志无法判断它们是否属于这次删除。请选择要恢复的内容。',
  'Changes of znodes that you may not read are hidden. So are those whose ACL this member no longer knows, as after its restart. A superuser sees all.':
    '你无权读取的节点，其变更不会显示。此成员已不掌握其 ACL 的节点（例如重启之后）也是如此。超级用户可以看到全部变更。',
  'Undo this part': '撤销这一部分',
};
