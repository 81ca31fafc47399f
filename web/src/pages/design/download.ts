/** Offers a text as a file. */
export function download(name: string, text: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([text], { type: 'application/octet-stream' }));
  link.download = name.split('/').at(-1) ?? name;
  link.click();
  // The browser reads the object after this call has returned.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
