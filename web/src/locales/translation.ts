/** The keys of an English namespace, without `_one`: Chinese has one plural form. */
export type Translation<T> = {
  [K in keyof T as K extends `${string}_one` ? never : K]: T[K] extends string ? string : Translation<T[K]>;
};
