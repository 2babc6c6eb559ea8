/** The language of a sentence: English or simplified Chinese. */
export type Language = 'en' | 'zh';
