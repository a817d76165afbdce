import { Button } from "@mantine/core";
import { Ban, Download, Eye, EyeOff, MicOff, ScrollText, Trash2 } from "lucide-react";
import { Link, useNavigate } from "react-router";
import { api, type Player } from "../../api.gen";
import { Action, ActionMenu, download, field, href, useCan } from "../../ui";
import { Name } from "./parts";

const fromNow = (seconds: string) => new Date(Date.now() + Number(seconds) * 1000).toISOString();

/** The buttons that mute, ban, export and delete a player, and that show earlier changes. */
export function PlayerActions({ player }: { player: Player }) {
  const navigate = useNavigate();
  const can = useCan();
  const who = { user_id: player.user_id };
  const name = <Name>{player.username}</Name>;
  return (
    <>
      {can(api.auditList.scope) && (
        <Button
          component={Link}
          to={href("/audit", { search: player.user_id })}
          variant="default"
          leftSection={<ScrollText size={15} />}
        >
          History
        </Button>
      )}
      {player.muted_until ? (
        <Action
          label="Unmute"
          right={api.playerMute.scope}
          description={<>{name} will be able to chat again.</>}
          run={() => api.playerMute({ ...who, seconds: 0 })}
          done="The mute is lifted"
        />
      ) : (
        <Action
          label="Mute"
          icon={MicOff}
          right={api.playerMute.scope}
          description={<>{name} cannot send or edit chat messages until the mute ends, and can keep playing.</>}
          fields={{
            reason: field.text("Reason", { required: true, description: "Only staff see it." }),
            seconds: field.duration("Duration", [], { initial: "86400" }),
          }}
          run={(v) => api.playerMute({ ...who, reason: v.reason, seconds: Number(v.seconds) })}
          done="The player is muted"
        />
      )}
      {player.banned && (
        <Action
          label="Unban"
          right={api.playerUnban.scope}
          description={<>{name} will be able to log in again.</>}
          run={() => api.playerUnban(who)}
          done="The ban is lifted"
        />
      )}
      <Action
        label={player.banned ? "Change ban" : "Ban"}
        icon={Ban}
        right={api.playerBan.scope}
        danger={
          <>{name} will be disconnected, and cannot log in until the ban ends. Their scores, messages and items stay.</>
        }
        fields={{
          reason: field.text("Reason", {
            required: true,
            initial: player.ban_reason,
            description: "The game does not show it, but the player's data export includes it.",
          }),
          seconds: field.duration("Duration", [{ value: "", label: "Permanent, or as set below" }], { initial: "" }),
          until: field.time("Until", { initial: player.ban_until, description: "Leave it empty for a permanent ban." }),
          shorten: field.checkbox("Shorten a ban that lasts longer"),
        }}
        run={({ reason, seconds, until, shorten }) =>
          api.playerBan({ ...who, reason, shorten, until: seconds ? fromNow(seconds) : until || undefined })
        }
        done="The player is banned"
      />
      <ActionMenu>
        {player.shadowed ? (
          <Action
            label="Lift shadow ban"
            icon={Eye}
            right={api.playerUnshadow.scope}
            description={<>Other players will see the scores and new messages of {name} again.</>}
            run={() => api.playerUnshadow(who)}
            done="The shadow ban is lifted"
          />
        ) : (
          <Action
            label="Shadow-ban"
            icon={EyeOff}
            right={api.playerShadow.scope}
            danger={
              <>
                Other players will no longer see the scores and new messages of {name}, who is not notified and can keep
                playing.
              </>
            }
            run={() => api.playerShadow(who)}
            done="The player is shadow-banned"
          />
        )}
        <Action
          label="Export data"
          icon={Download}
          right={api.playerExport.scope}
          description={<>Download all data of {name} as a JSON file. The audit log records the export.</>}
          run={async () => download(`${player.user_id}.json`, await (await api.playerExport(who)).blob())}
        />
        <Action
          label="Delete player"
          icon={Trash2}
          right={api.playerDelete.scope}
          danger={
            <>
              This disconnects {name} and permanently deletes the account, wallet, ledger, storage objects, friends,
              group memberships, notifications, scores and chat messages. Purchases stay, without an owner. Only an
              earlier export can undo a part of it.
            </>
          }
          fields={{
            word: field.text('Type "delete" to confirm', {
              required: true,
              check: (word) => (word === "delete" ? undefined : "The word does not match."),
            }),
          }}
          run={() => api.playerDelete(who)}
          done="The player is deleted"
          onDone={() => navigate("/players", { replace: true })}
        />
      </ActionMenu>
    </>
  );
}
