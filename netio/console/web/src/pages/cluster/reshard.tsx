import { Badge, Text } from "@mantine/core";
import { Plus, Scale } from "lucide-react";
import { api, type Moves, type Plan } from "../../api.gen";
import { Action, DataTable, field, formatBytes, formatNumber, plural } from "../../ui";

const KiB = 1024;

/**
 * Returns the props of an Action that previews a change and then starts it. The server rejects the
 * start if the slot table has changed since the preview.
 */
function planned<Values>(request: (values: Values) => Parameters<typeof api.reshardStart>[0]) {
  return {
    right: api.reshardStart.scope,
    preview: (values: Values) => api.reshardStart(request(values)),
    renderPreview: (plan: Plan) => <PlanTable plan={plan} />,
    run: (values: Values, { version }: Plan) => api.reshardStart({ ...request(values), version }),
  };
}

function PlanTable({ plan }: { plan: Plan }) {
  return (
    <>
      <DataTable
        name="Plan"
        rows={plan.shards}
        columns={[
          {
            title: "Shard",
            render: (s) => (
              <>
                Shard {s.shard} {s.new && <Badge>New</Badge>}
                {s.removed && <Badge color="red">Removed</Badge>}
              </>
            ),
          },
          { title: "Slots", value: (s) => `${formatNumber(s.slots)} → ${formatNumber(s.slots_after)}`, numeric: true },
          { title: "Size afterwards", value: (s) => formatBytes(s.bytes_after), numeric: true },
        ]}
      />
      <Text>
        {plan.moves === 0
          ? "No slots need to move."
          : `${plural(plan.moves, "slot")} (about ${formatBytes(plan.bytes)}) will move. The game keeps running, and you can pause at any time.`}
      </Text>
    </>
  );
}

export function AddShards() {
  return (
    <Action
      primary
      label="Add shards"
      icon={Plus}
      fields={{ count: field.integer("Shards to add", { initial: 1, min: 1, max: 1024, required: true }) }}
      {...planned(({ count }: { count: string }) => ({ add: Number(count) }))}
    />
  );
}

export function Rebalance() {
  return (
    <Action
      label="Rebalance"
      icon={Scale}
      description="Every shard gets an equal share of the slots."
      {...planned(() => ({ balance: 1 }))}
    />
  );
}

export function RemoveShard({ shard }: { shard: number }) {
  return (
    <Action
      label="Remove shard"
      title={`Remove shard ${shard}`}
      danger="The shard's slots move to the other shards, and then the shard is removed. No data is lost."
      {...planned(() => ({ remove: String(shard) }))}
    />
  );
}

/** The buttons that pause, throttle and cancel the moving of slots. */
export function MoveControls({ moves }: { moves: Moves }) {
  const right = api.reshardControl.scope;
  return (
    <>
      {moves.paused && (
        <Action
          label="Resume"
          right={right}
          description="Slots start moving again."
          run={() => api.reshardControl({ do: "resume" })}
        />
      )}
      {!moves.paused && moves.left > 0 && (
        <Action
          label="Pause"
          right={right}
          description="No more slots start moving until you resume."
          run={() => api.reshardControl({ do: "pause" })}
        />
      )}
      <Action
        label="Set speed"
        right={right}
        description="A lower speed leaves more capacity for the game while slots move."
        fields={{
          rate: field.integer("KiB per second and node", {
            initial: Math.ceil(moves.rate / KiB),
            min: 0,
            max: 10_000_000,
            required: true,
            description: "0 selects the default speed.",
          }),
        }}
        run={({ rate }) => api.reshardControl({ rate: Number(rate) * KiB })}
        done="Changed the speed"
      />
      {moves.left > 0 && (
        <Action
          label="Stop moving"
          right={right}
          danger="The remaining moves are cancelled. Slots that have already moved stay on their new shards."
          run={() => api.reshardControl({ do: "cancel" })}
        />
      )}
    </>
  );
}
