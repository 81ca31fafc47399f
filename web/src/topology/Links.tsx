import { useLayoutEffect, useRef, useState } from 'react';

import type { DiagramEndpoint } from './model';
import classes from './topology.module.css';

interface Curve {
  endpoint: string;
  host: string;
  holds: boolean;
  path: string;
}

/** Only reads the layout, so the browser calculates it once. */
function measure(svg: SVGSVGElement, endpoints: DiagramEndpoint[]): Curve[] {
  const { top, width } = svg.getBoundingClientRect();
  const middles = (attribute: string) =>
    new Map(
      [...(svg.closest(`.${classes.graph}`)?.querySelectorAll(`[${attribute}]`) ?? [])].map((element) => {
        const box = element.getBoundingClientRect();
        return [element.getAttribute(attribute), Math.round(box.top + box.height / 2 - top)];
      }),
    );
  const [starts, ends] = [middles('data-endpoint'), middles('data-host')];
  const curves = endpoints.flatMap(({ name, candidates, holders = [] }, index) =>
    [...new Set([...candidates, ...holders])].flatMap((host) => {
      const [from, middle] = [starts.get(name), ends.get(host)];
      if (from === undefined || middle === undefined) return [];
      // The links of different endpoints reach a host at different heights.
      const to = middle + (index - (endpoints.length - 1) / 2) * Math.min(8, 36 / endpoints.length);
      const path = `M0 ${from}C${width / 2} ${from} ${width / 2} ${to} ${width} ${to}`;
      return [{ endpoint: name, host, holds: holders.includes(host), path }];
    }),
  );
  return curves.sort((a, b) => Number(a.holds) - Number(b.holds));
}

/** The curves from endpoints to hosts. They are measured again when `layout` changes. */
export function Links({ endpoints, layout }: { endpoints: DiagramEndpoint[]; layout: unknown }) {
  const ref = useRef<SVGSVGElement>(null);
  const [curves, setCurves] = useState<Curve[]>([]);
  useLayoutEffect(() => {
    const svg = ref.current;
    if (!svg?.parentElement) return;
    const update = () => setCurves(measure(svg, endpoints));
    // It also reports the initial size.
    const observer = new ResizeObserver(update);
    observer.observe(svg.parentElement);
    return () => observer.disconnect();
  }, [endpoints, layout]);
  return (
    <div className={classes.links}>
      <svg ref={ref} aria-hidden>
        {curves.map(({ endpoint, host, holds, path }) => (
          <path key={`${endpoint} ${host}`} d={path} className={holds ? classes.holds : classes.candidate} />
        ))}
      </svg>
    </div>
  );
}
