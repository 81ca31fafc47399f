/** Offers a text or bytes as a file. */
export function download(name: string, content: BlobPart): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }));
  link.download = name.split('/').at(-1) ?? name;
  link.click();
  // The browser reads the object after this call has returned.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
