import { options, type VNode } from 'preact';

/**
 * Makes all texts and tooltips of the page show the characters that change the direction of text as
 * escapes, like the terminal commands. In a name that a client has chosen, they would reverse the
 * rest of the line. The values of fields and the targets of links stay exact.
 */
export function escapeDirectionControls(): void {
  options.vnode = (vnode: VNode<unknown>) => {
    // Preact makes a node without a type for each text.
    const node: { props: unknown } = vnode;
    if (typeof node.props === 'string') node.props = escaped(node.props);
    else if (typeof vnode.type === 'string') {
      const attributes = node.props as { title?: unknown };
      if (typeof attributes.title === 'string') attributes.title = escaped(attributes.title);
    }
  };
}

function escaped(text: string): string {
  return text.replace(
    /\p{Bidi_Control}/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
