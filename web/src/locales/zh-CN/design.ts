import type en from '../en/design';
import type { Translation } from '../translation';

export default { title: '设计' } satisfies Translation<typeof en>;
