import backupsEn from './en/backups';
import commonEn from './en/common';
import designEn from './en/design';
import operateEn from './en/operate';
import overviewEn from './en/overview';
import runsEn from './en/runs';
import shellEn from './en/shell';
import viewsEn from './en/views';
import backupsZh from './zh-CN/backups';
import commonZh from './zh-CN/common';
import designZh from './zh-CN/design';
import operateZh from './zh-CN/operate';
import overviewZh from './zh-CN/overview';
import runsZh from './zh-CN/runs';
import shellZh from './zh-CN/shell';
import viewsZh from './zh-CN/views';

export const resources = {
  en: {
    common: commonEn,
    design: designEn,
    operate: { ...operateEn, ...runsEn },
    shell: shellEn,
    views: { ...viewsEn, ...overviewEn, ...backupsEn },
  },
  'zh-CN': {
    common: commonZh,
    design: designZh,
    operate: { ...operateZh, ...runsZh },
    shell: shellZh,
    views: { ...viewsZh, ...overviewZh, ...backupsZh },
  },
};
