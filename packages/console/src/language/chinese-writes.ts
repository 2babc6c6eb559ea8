/** The texts for a write that is refused, for its input, and for its result. */
export const writeTexts = {
  '`{path}` was deleted and created again.': '`{path}` 已被删除并重新创建。',
  '`{path}` has another ACL now.': '`{path}` 的 ACL 已改变。',
  '`{path}` has another value now.': '`{path}` 的值已改变。',
  '`{path}` has been deleted meanwhile.': '`{path}` 在此期间已被删除。',
  'You can no longer read `{path}`.': '你已无权读取 `{path}`。',
  '`{path}` has changed meanwhile, so nothing is written.':
    '`{path}` 在此期间已被修改，因此未写入任何内容。',
  'The rule of {client} has changed meanwhile, so nothing is written.':
    '{client} 的规则在此期间已被修改，因此未写入任何内容。',
  'Go on with this znode': '对此节点继续',
  'Go on with any value': '不论其值，继续',
  'Present data': '当前数据',
  'Present data of {path}': '{path} 的当前数据',
  'The change is in `{path}`.': '变更位于 `{path}`。',
  'Copy each znode as it is when the copy reaches it': '按复制到每个节点时的状态复制',
  'Also delete what other clients write or create here meanwhile':
    '同时删除其他客户端在此期间写入或创建的内容',
  'Take the file although its source changed during the export':
    '即使源在导出期间有变更，也使用此文件',
  'A name cannot contain a slash, or be “.” or “..”.': '名称不能包含斜杠，也不能是“.”或“..”。',
  'A name cannot contain “{character}” (U+{code}). ZooKeeper allows neither control characters nor most emoji.':
    '名称不能包含“{character}”（U+{code}）。ZooKeeper 不允许控制字符和大多数表情符号。',
  '`{path}` exists already. Choose another name.': '`{path}` 已存在。请选择其他名称。',
  'This is not base64. Use letters, digits, + and /, in groups of four; = fills the last group.':
    '这不是 base64。请使用字母、数字、+ 和 /，每四个一组；最后一组用 = 补齐。',
  '`{line}` is not valid: the only id of world is anyone.':
    '`{line}` 无效：world 的 ID 只能是 anyone。',
  '`{line}` needs the subject of a certificate, as in `{example}`.':
    '`{line}` 需要证书的主题，例如 `{example}`。',
  'The entry of `{user}` has no hash. Compute it with `{command}`.':
    '`{user}` 的条目没有哈希值。请用 `{command}` 计算。',
  'The server refuses this ACL. Each entry needs a scheme of this server and a valid id, as in `ip:10.0.3.0/24:r`. The scheme auth needs a sign-in.':
    '服务器拒绝了此 ACL。每个条目都需要此服务器支持的认证方式和有效的 ID，例如 `ip:10.0.3.0/24:r`。认证方式 auth 需要先登录。',
  'The file is compressed with gzip. Unpack it first.': '该文件是 gzip 压缩文件，请先解压。',
  'The file is not text in UTF-8. Choose a file that Export has saved.':
    '该文件不是 UTF-8 文本。请选择由“导出”保存的文件。',
  'The file is empty. Choose a file that Export has saved.':
    '该文件为空。请选择由“导出”保存的文件。',
  'The console imports up to {size} and {count} znodes. For this file, use `meerkat shell import <path> <file>`.':
    '控制台最多可导入 {size} 和 {count} 个节点。此文件请用 `meerkat shell import <path> <file>` 导入。',
  'Copied `{from}` to `{to}`.': '已将 `{from}` 复制到 `{to}`。',
  'Moved `{from}` to `{to}`.': '已将 `{from}` 移动到 `{to}`。',
  'Deleted `{path}`: {deleted} {deleted|znode|znodes}.': '已删除 `{path}`：共 {deleted} 个节点。',
  'Imported the file into `{path}`.': '已将文件导入到 `{path}`。',
  '`{path}` has changed during the copy.': '`{path}` 在复制期间被修改。',
  '`{path}` has changed during the export.': '`{path}` 在导出期间被修改。',
  'Nothing is saved: you cannot read {unreadable} {unreadable|subtree|subtrees}.':
    '未保存任何内容：你无权读取 {unreadable} 个子树。',
  'Save the rest': '保存其余部分',
  'The znode is now:': '该节点现在的状态：',
};
