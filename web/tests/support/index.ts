// Support for the browser tests. They use the real binary with its embedded assets, and no mocks.
// Run one with `scripts/web test NAME.spec`. crates/quorate/tests/e2e/console/browser.rs provides the labs.
//
//   QUORATE_PROGRAM        the binary; design.spec needs nothing else
//   CONSOLE_LAB            the name of a running lab with the hosts node1 to node3
//   QUORATE_LAB_STATE      that lab's state directory, if it is not the default
//   CONSOLE_CLUSTER_FILE   the lab's cluster file; for benchmark.spec, a file with 1,000 hosts
//   CONSOLE_STATE_HOME     the operator's XDG_STATE_HOME for that file
//   CONSOLE_RESULT         the file that benchmark.spec writes
//   CONSOLE_SCREENSHOTS    optional: a directory for screenshots of the pages that are checked
//   CONSOLE_CHROMIUM       optional: the browser; defaults to `chromium` on PATH
//   CONSOLE_OUTPUT         optional: the directory for traces of failed tests; defaults to target/playwright/NAME
//
// Every test fails on a page error, a violation of the content security policy, or a request to another origin.

export { expect } from '@playwright/test';

export * from './checks';
export * from './environment';
export * from './fixtures';
export * from './lab';
export * from './page';
