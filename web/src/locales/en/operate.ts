export default { title: 'Operate' } as const;
