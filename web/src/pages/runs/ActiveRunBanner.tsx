export function ActiveRunBanner() {
  return null;
}
