import { Progress } from "@mantine/core";
import { api, type Moves, type SlotRange } from "../../api.gen";
import { formatNumber, Loaded, Panel, plural, useData } from "../../ui";
import { InRow } from "../../ui/dialog";
import { MoveControls } from "./reshard";
import { every, shardColor } from "./status";

const rows = 16;

async function load() {
  const [{ ranges }, moves] = await Promise.all([api.clusterSlots({}), api.reshardProgress({})]);
  return { ranges, moves };
}

function summary({ left, planned, paused }: Moves) {
  if (left === 0) return "No slots are moving. Each square is one slot, in the colour of its shard.";
  return `${paused ? "Paused" : "Moving"}: ${formatNumber(planned - left)} of ${plural(planned, "slot")} done. Faded slots have not moved yet.`;
}

/** Shows the shard of every slot, and the progress of resharding. */
export function Slots() {
  const slots = useData(["slots"], load, { every });
  return (
    <Loaded query={slots}>
      {({ ranges, moves }) => (
        <Panel
          title="Slots"
          description={summary(moves)}
          actions={
            <InRow value>
              <MoveControls moves={moves} />
            </InRow>
          }
        >
          {moves.left > 0 && (
            <Progress aria-label="Slots moved" size="sm" value={100 * (1 - moves.left / moves.planned)} />
          )}
          <svg
            role="img"
            aria-label="Slots by shard"
            viewBox={`0 0 ${((ranges.at(-1)?.last ?? 0) + 1) / rows} ${rows}`}
          >
            {ranges.map((range) => (
              <Squares key={range.first} {...range} />
            ))}
          </svg>
        </Panel>
      )}
    </Loaded>
  );
}

function Squares({ first, last, shard, target }: SlotRange) {
  let path = "";
  for (let slot = first; slot <= last; slot++) path += `M${Math.floor(slot / rows)} ${slot % rows}h.8v.8h-.8z`;
  const moving = target !== shard;
  return (
    <path
      d={path}
      fill={shardColor(shard)}
      opacity={moving ? 0.3 : 1}
      stroke="transparent"
      strokeWidth={0.2}
      data-moving={moving}
    >
      <title>{`Slots ${first} to ${last}: shard ${shard}${moving ? `, moving to shard ${target}` : ""}`}</title>
    </path>
  );
}
