
// A part with selected text is patched instead of replaced. What is the same stays, and so does the selection. What has changed is always
// shown, even if it is selected: a forgotten selection must not keep "No outages" on a wall.

function isSelected(node) {
  const selection = getSelection();
  return !selection.isCollapsed && selection.getRangeAt(0).intersectsNode(node);
}

// identity tells a node from its siblings. Those with the same identity are paired in their order.
function identity(node) {
  if (!node.dataset) return node.nodeName;
  const names = ["key", "host", "test", "check", "outage", "warning", "partial", "round", "node"].map((name) => node.dataset[name]);
  const group = node.matches("tbody") && node.querySelector(".group a")?.textContent;
  return [node.nodeName, node.getAttribute("id"), node.classList[0], group, ...names].join();
}

// rewrite changes only the middle of a text, between what is the same at both ends.
function rewrite(node, text) {
  const old = node.data;
  if (old === text) return;
  const most = Math.min(old.length, text.length);
  let head = 0, tail = 0;
  while (head < most && old[head] === text[head]) head++;
  while (head + tail < most && old.at(-1 - tail) === text.at(-1 - tail)) tail++;
  node.replaceData(head, old.length - head - tail, text.slice(head, text.length - tail));
}

// patch makes an old node like a fresh one.
function patch(old, fresh) {
  if (old.nodeType !== Node.ELEMENT_NODE) return rewrite(old, fresh.data);
  for (const name of old.getAttributeNames()) if (!fresh.hasAttribute(name)) old.removeAttribute(name);
  for (const { name, value } of fresh.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  const unpaired = [...old.childNodes].map((node) => ({ node, is: identity(node) }));
  const children = [...fresh.childNodes].map((child) => {
    const is = identity(child);
    const i = unpaired.findIndex((other) => other.is === is);
    if (i < 0) return child;
    const [{ node }] = unpaired.splice(i, 1);
    patch(node, child);
    return node;
  });
  for (const { node } of unpaired) node.remove();
  arrange(old, children);
}

// arrange puts children in their order. Moving a node would end its selection, so the others make way for it.
function arrange(parent, children) {
  children.forEach((child, i) => {
    if (parent.childNodes[i] === child) return;
    const stays = child.parentNode === parent && isSelected(child);
    if (!stays) parent.insertBefore(child, parent.childNodes[i] ?? null);
    while (parent.childNodes[i] !== child) parent.childNodes[i].remove();
  });
}
