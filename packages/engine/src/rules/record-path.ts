/** Has the members and users, as in `ensemble.json`. Its children have the members' settings. */
export const recordPath = '/zookeeper/ensemble';
