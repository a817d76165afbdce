import { useElementSize, useMergedRef } from "@mantine/hooks";
import { useEffect, useRef } from "react";
import uPlot from "uplot";

const height = 200;
/** The shortest period that the time axis covers, even if there is less data. */
const secondsMin = 120;

interface ChartProps {
  /** The lines, with colours as #rrggbb. Pass a constant, because a new array rebuilds the chart. */
  lines: { label: string; color: string }[];
  /** Unix times in seconds, followed by the values of each line. */
  data: [number[], ...number[][]];
  format: (value: number) => string;
}

const clock = (seconds: number) => new Date(seconds * 1000).toLocaleTimeString("sv");

function options({ lines, format }: Omit<ChartProps, "data">, width: number): uPlot.Options {
  const axis = { stroke: "#7d8097", font: "11px Inter, sans-serif", ticks: { show: false } };
  return {
    width,
    height,
    padding: [8, 14, 0, 0],
    cursor: { y: false, drag: { x: false }, sync: { key: "time" } },
    legend: { markers: { width: 0, fill: (_, i) => lines[i - 1]?.color ?? "" } },
    scales: {
      x: { range: (_, min, max) => [Math.min(min, max - secondsMin), max] },
      y: { range: (_, _min, max) => [0, max * 1.15 || 1] },
    },
    axes: [
      {
        ...axis,
        size: 24,
        grid: { show: false },
        incrs: [60, 120, 300, 600, 900, 1800],
        values: (_, ticks) => ticks.map((t) => clock(t).slice(0, 5)),
      },
      {
        ...axis,
        size: (_, labels: string[] | null) => 14 + 6.5 * Math.max(2, ...(labels ?? []).map((l) => l.length)),
        grid: { stroke: "#7d809726", width: 1 },
        values: (_, ticks) => ticks.map(format),
      },
    ],
    series: [
      { value: (_, t: number | null) => (t === null ? "" : clock(t)) },
      ...lines.map(({ label, color }): uPlot.Series => ({
        label,
        stroke: color,
        fill: `${color}1f`,
        width: 1.75,
        points: { show: false },
        value: (_, value: number | null) => (value === null ? "" : format(value)),
      })),
    ],
  };
}

/** A line chart over time that fills the available width. */
export function Chart({ lines, data, format }: ChartProps) {
  const { ref: measure, width } = useElementSize<HTMLDivElement>();
  const container = useRef<HTMLDivElement>(null);
  const ref = useMergedRef(container, measure);
  const plot = useRef<uPlot>(null);
  useEffect(() => {
    if (!container.current || width === 0) return;
    plot.current = new uPlot(options({ lines, format }, width), undefined, container.current);
    return () => {
      plot.current?.destroy();
      plot.current = null;
    };
  }, [lines, format, width]);
  useEffect(() => plot.current?.setData(data));
  const latest = lines.map(({ label }, i) => `${label}: ${format(data[i + 1]?.at(-1) ?? 0)}`);
  return (
    <div ref={ref} role="img" aria-label={latest.join(", ")} style={{ height: height + 28, overflow: "hidden" }} />
  );
}
