import commonEn from './en/common';
import designEn from './en/design';
import operateEn from './en/operate';
import viewsEn from './en/views';
import commonZh from './zh-CN/common';
import designZh from './zh-CN/design';
import operateZh from './zh-CN/operate';
import viewsZh from './zh-CN/views';

export const resources = {
  en: { common: commonEn, design: designEn, operate: operateEn, views: viewsEn },
  'zh-CN': { common: commonZh, design: designZh, operate: operateZh, views: viewsZh },
};
