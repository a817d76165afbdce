import { Progress } from "@mantine/core";
import type { Moves, SlotGroup } from "../../api.gen";
import { formatNumber, Panel, plural } from "../../ui";
import { InRow } from "../../ui/dialog";
import { MoveControls } from "./reshard";
import { shardColor } from "./status";

const rows = 16;

function summary({ left, planned, paused }: Moves) {
  if (left === 0) return "No slots are moving. Each square is one slot, in the colour of its shard.";
  return `${paused ? "Paused" : "Moving"}: ${formatNumber(planned - left)} of ${plural(planned, "slot")} done. Faded slots are waiting to move.`;
}

/** Shows the shard of every slot, and the progress of resharding. */
export function Slots({ groups, moves }: { groups: SlotGroup[]; moves: Moves }) {
  return (
    <Panel
      title="Slots"
      description={summary(moves)}
      actions={
        <InRow value>
          <MoveControls moves={moves} />
        </InRow>
      }
    >
      {moves.left > 0 && <Progress aria-label="Slots moved" size="sm" value={100 * (1 - moves.left / moves.planned)} />}
      <Squares groups={groups} />
    </Panel>
  );
}

/** Returns an SVG path with one square for each slot. The squares fill columns from left to right. */
function squares(first: number, count: number) {
  let path = "";
  for (let i = first; i < first + count; i++) path += `M${Math.floor(i / rows)} ${i % rows}h.8v.8h-.8z`;
  return path;
}

function Squares({ groups }: { groups: SlotGroup[] }) {
  let total = 0;
  const paths = [];
  for (const { shard, target, slots } of groups) {
    const first = total;
    const moving = target !== shard;
    total += slots;
    paths.push(
      <path
        key={first}
        d={squares(first, slots)}
        fill={shardColor(shard)}
        opacity={moving ? 0.35 : 1}
        stroke="transparent"
        strokeWidth={0.2}
        data-moving={moving}
      >
        <title>{`${plural(slots, "slot")} on shard ${shard}${moving ? `, moving to shard ${target}` : ""}`}</title>
      </path>,
    );
  }
  return (
    <svg role="img" aria-label="Slots by shard" viewBox={`0 0 ${total / rows} ${rows}`}>
      {paths}
    </svg>
  );
}
