import react from '@vitejs/plugin-react';
import { defineConfig } from 'vitest/config';

// The server refuses foreign Host and Origin headers, so the proxy presents the server's own.
const target = new URL(process.env.QUORATE_CONSOLE ?? 'http://127.0.0.1:9350').origin;

export default defineConfig({
  plugins: [react()],
  build: {
    outDir: '../crates/web-console/assets',
    emptyOutDir: true,
    assetsDir: 'static',
    sourcemap: false,
    reportCompressedSize: false,
    license: { fileName: 'third-party-licenses.txt' },
    // The views stay in the main chunk: a chunk cannot be fetched while the serving host fails over.
    chunkSizeWarningLimit: 1000,
  },
  server: { host: '127.0.0.1', proxy: { '/api': { target, changeOrigin: true, headers: { origin: target } } } },
  test: { include: ['src/**/*.test.{ts,tsx}'] },
});
