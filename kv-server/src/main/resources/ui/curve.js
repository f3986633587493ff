/** A sparkline that shows the trend of a metric. It has no axes, because the current value is shown next to it. */

const SVG = 'http://www.w3.org/2000/svg';
const WIDTH = 150;
const HEIGHT = 30;

/**
 * @param {string} label the accessible name, for screen readers
 * @returns {{ node: SVGElement, update: (values: number[]) => void }}
 */
export function curve(label) {
  const node = document.createElementNS(SVG, 'svg');
  node.setAttribute('viewBox', `0 0 ${WIDTH} ${HEIGHT}`);
  node.setAttribute('preserveAspectRatio', 'none');
  node.setAttribute('role', 'img');
  node.setAttribute('aria-label', label);
  node.setAttribute('class', 'curve');
  const path = document.createElementNS(SVG, 'polyline');
  node.append(path);
  return {
    node,
    update: (values) => {
      const most = Math.max(1, ...values);
      const step = WIDTH / Math.max(1, values.length - 1);
      const points = values.map((value, i) => `${(i * step).toFixed(1)},${(HEIGHT - 1 - (value / most) * (HEIGHT - 2)).toFixed(1)}`);
      path.setAttribute('points', points.join(' '));
    },
  };
}
