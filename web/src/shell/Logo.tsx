/** Inline, so that it needs no request while the server is unreachable. */
export function Logo({ size = 26 }: { size?: number }) {
  return (
    <svg width={size} height={size} viewBox="0 0 32 32" aria-hidden>
      <rect width="32" height="32" rx="7" fill="#2456c4" />
      <path d="M16 9 8.5 22h15z" fill="none" stroke="#fff" strokeWidth="1.6" />
      <circle cx="16" cy="9.5" r="3.6" fill="#fff" />
      <circle cx="8.5" cy="22" r="3.6" fill="#fff" />
      <circle cx="23.5" cy="22" r="2.8" fill="#2456c4" stroke="#fff" strokeWidth="1.6" />
    </svg>
  );
}
