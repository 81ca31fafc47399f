import commonEn from './en/common';
import designEn from './en/design';
import operateEn from './en/operate';
import shellEn from './en/shell';
import viewsEn from './en/views';
import commonZh from './zh-CN/common';
import designZh from './zh-CN/design';
import operateZh from './zh-CN/operate';
import shellZh from './zh-CN/shell';
import viewsZh from './zh-CN/views';

export const resources = {
  en: { common: commonEn, design: designEn, operate: operateEn, shell: shellEn, views: viewsEn },
  'zh-CN': { common: commonZh, design: designZh, operate: operateZh, shell: shellZh, views: viewsZh },
};
