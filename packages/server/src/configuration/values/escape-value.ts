/** Escapes a value for a properties file, which Java reads as ISO 8859-1. */
export function escapeValue(text: string): string {
  return text
    .replaceAll('\\', '\\\\')
    .replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
