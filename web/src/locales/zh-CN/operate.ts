import type en from '../en/operate';
import type { Translation } from '../translation';

export default { title: '运维' } satisfies Translation<typeof en>;
