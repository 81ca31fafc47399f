import type en from '../en/views';
import type { Translation } from '../translation';

export default { title: '概览' } satisfies Translation<typeof en>;
