// An authentication provider that takes the token for the name of the user.
export default {
  scheme: 'name',
  authenticate: (token) => [new TextDecoder().decode(token)],
  matches: (id, aclId) => id === aclId,
  isValid: () => true,
};
