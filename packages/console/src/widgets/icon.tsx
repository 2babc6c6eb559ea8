const circle = 'M14.25 8a6.25 6.25 0 1 1-12.5 0 6.25 6.25 0 0 1 12.5 0';

/** Outlines on a grid of 16 by 16. Each level of health has its own shape. */
const outlines = {
  ok: `${circle}M5.4 8.2l1.8 1.8 3.4-3.8`,
  warning: 'M8 2l6.5 11.5h-13zM8 6.5v3M8 11.5v.01',
  critical: 'M5.4 1.75h5.2l3.65 3.65v5.2l-3.65 3.65H5.4L1.75 10.6V5.4zM6 6l4 4M10 6l-4 4',
  info: `${circle}M8 7.5V11M8 5.2v.01`,
  clock: `${circle}M8 4.5V8l2.3 1.5`,
  overview: 'M1.5 8.5h3L6.5 3l3 10 2-4.5h3',
  tree: 'M2 2h5v3H2zM4 5v7.5h5M4 8h5M9 6.5h5v3H9zM9 11.2h5v3H9z',
  locks: 'M3.25 7h9.5v6.75h-9.5zM5.25 7V5a2.75 2.75 0 0 1 5.5 0v2',
  unlocked: 'M3.25 7h9.5v6.75h-9.5zM5.25 7V5a2.75 2.75 0 0 1 5.3-1',
  clients: 'M2 3h12v8H2zM5.5 13.75h5M8 11v2.5',
  changes: 'M2.2 9.5a6 6 0 1 0 .5-4.3M2.2 2.3v3.2h3.2M8 5v3.2l2.2 1.3',
  member: 'M2 2.5h12V7H2zM2 9h12v4.5H2zM4.5 4.75h.01M4.5 11.25h.01',
  learn:
    'M8 4.25C6.5 3 4.5 2.75 1.75 3v9.5c2.75-.25 4.75 0 6.25 1.25 1.5-1.25 3.5-1.5 6.25-1.25V3C11.5 2.75 9.5 3 8 4.25v9.5',
  leader: 'M2 5l3.2 2.8L8 3l2.8 4.8L14 5l-1.2 7.5H3.2z',
  user: 'M10.75 5a2.75 2.75 0 1 1-5.5 0 2.75 2.75 0 0 1 5.5 0M2.75 14c.5-5 10-5 10.5 0',
  search: 'M11.5 7a4.5 4.5 0 1 1-9 0 4.5 4.5 0 0 1 9 0M10.5 10.5l3.2 3.2',
  settings: 'M2 4.5h7M12 4.5h2M9.5 2.5v4M2 11.5h2M7 11.5h7M6.5 9.5v4',
  theme: 'M13.75 9.5A6 6 0 1 1 6.5 2.25a5.2 5.2 0 0 0 7.25 7.25',
  eye: 'M1.5 8C4.5 2 11.5 2 14.5 8c-3 6-10 6-13 0M9.75 8a1.75 1.75 0 1 1-3.5 0 1.75 1.75 0 0 1 3.5 0',
  copy: 'M5.75 5.75h8v8h-8zM3.5 10.25H2.25v-8h8V3.5',
  check: 'M3 8.5l3.2 3.2L13 4.5',
  close: 'M4 4l8 8M12 4l-8 8',
  chevron: 'M6 4l4 4-4 4',
  arrow: 'M2.5 8h11M9.5 4l4 4-4 4',
  edit: 'M2.5 13.5l.7-3.2 8-8 2.5 2.5-8 8zM9.5 4l2.5 2.5',
  add: 'M8 3v10M3 8h10',
  remove: 'M2.5 4.25h11M6 4V2.25h4V4M4 4.5l.6 9.25h6.8L12 4.5',
  download: 'M8 2.25v8M4.75 7L8 10.25 11.25 7M2.5 13.5h11',
  upload: 'M8 10.5v-8M4.75 5.75L8 2.5l3.25 3.25M2.5 13.5h11',
  play: 'M4.5 2.75v10.5L13 8z',
  pause: 'M4 3h2.25v10H4zM9.75 3H12v10H9.75z',
  next: 'M3.5 3.5v9L10 8zM12.5 3.5v9',
  previous: 'M12.5 3.5v9L6 8zM3.5 3.5v9',
  skip: 'M2 4v8l5.5-4zM8.5 4v8L14 8z',
  branch: 'M1.5 11.5h13M3.5 11.5c4 0 2.5-7 7-7h4M12.5 2.5l2 2-2 2',
  power: 'M9 1.75L3.5 9H8l-1 5.25L12.5 7H8z',
  cut: 'M1.5 8H5M11 8h3.5M9.5 3l-3 10',
  link: 'M6 10l4-4M7.5 4L9 2.7A3 3 0 0 1 13.3 7L12 8.5M8.5 12L7 13.3A3 3 0 0 1 2.7 9L4 7.5',
};

/** The name of an icon. */
export type IconName = keyof typeof outlines;

/** An icon in the colour of the text. It is decoration: a word beside it carries the meaning. */
export function Icon({ name }: { name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={outlines[name]} />
    </svg>
  );
}
