export default { title: 'Design' } as const;
