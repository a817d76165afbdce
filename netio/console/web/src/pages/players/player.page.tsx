import { Alert, Badge } from "@mantine/core";
import { Ban, MicOff, UserX } from "lucide-react";
import { useParams } from "react-router";
import { api, ApiError, type Player } from "../../api.gen";
import { definePage, Empty, Id, Loaded, Page, Time, UrlTabs, useData, UserText } from "../../ui";
import { PlayerScores } from "../boards/scores";
import { PlayerMessages } from "../chat/messages";
import { PlayerGroups } from "../groups/members";
import { PlayerNotifications } from "../notifications/Notifications";
import { Purchases } from "../purchases/Purchases";
import { PlayerReports } from "../reports/Reports";
import { PlayerStorage } from "../storage/Objects";
import { Account } from "./Account";
import { Friends } from "./Friends";
import { Logins } from "./Logins";
import { Notes } from "./Notes";
import { BanBadges } from "./parts";
import { PlayerActions } from "./PlayerActions";
import { Sessions } from "./Sessions";
import { Wallet } from "./Wallet";

export default definePage({ path: "/players/:id", title: "Player", right: api.playerGet.scope, component: PlayerPage });

function PlayerPage() {
  const { id = "" } = useParams();
  const query = useData(["player", id], () => api.playerGet({ user_id: id }));
  const player = query.data;
  return (
    <Page
      title={player?.username ?? "Player"}
      parent={{ title: "Players", to: "/players" }}
      description={<Id value={id} full />}
      actions={player && <PlayerActions player={player} />}
      badges={
        player && (
          <>
            <Badge color={player.online ? "teal" : "gray"}>{player.online ? "Online" : "Offline"}</Badge>
            <BanBadges player={player} />
          </>
        )
      }
    >
      {player?.banned && (
        <Alert
          role="note"
          color="red"
          icon={<Ban size={18} />}
          title={
            player.ban_until ? (
              <>
                Banned until <Time value={player.ban_until} />
              </>
            ) : (
              "Banned permanently"
            )
          }
        >
          <UserText wrap>{player.ban_reason ?? "No reason was given."}</UserText>
        </Alert>
      )}
      {player?.muted_until && (
        <Alert
          role="note"
          color="yellow"
          icon={<MicOff size={18} />}
          title={
            <>
              Muted until <Time value={player.muted_until} />
            </>
          }
        >
          <UserText wrap>{player.mute_reason ?? "No reason was given."}</UserText>
        </Alert>
      )}
      {query.error instanceof ApiError && query.error.status === 404 ? (
        <Empty icon={UserX} title="There is no such player">
          The account was deleted, or the id is wrong. An export of the account can be imported on the Players page.
        </Empty>
      ) : (
        <Loaded query={query} errorTitle="Could not load the player">
          {(loaded) => <PlayerTabs player={loaded} />}
        </Loaded>
      )}
    </Page>
  );
}

function PlayerTabs({ player }: { player: Player }) {
  const id = player.user_id;
  return (
    <UrlTabs
      tabs={[
        { id: "account", label: "Account", content: <Account player={player} /> },
        { id: "logins", label: "Logins", content: <Logins player={player} /> },
        { id: "wallet", label: "Wallet", right: api.walletGet.scope, content: <Wallet player={player} /> },
        { id: "storage", label: "Storage", right: api.storageList.scope, content: <PlayerStorage id={id} /> },
        { id: "friends", label: "Friends", right: api.friendList.scope, content: <Friends player={player} /> },
        { id: "groups", label: "Groups", right: api.playerGroups.scope, content: <PlayerGroups id={id} /> },
        { id: "scores", label: "Scores", right: api.playerScores.scope, content: <PlayerScores id={id} /> },
        { id: "messages", label: "Messages", right: api.playerMessages.scope, content: <PlayerMessages id={id} /> },
        {
          id: "notifications",
          label: "Notifications",
          right: api.notificationList.scope,
          content: <PlayerNotifications id={id} />,
        },
        { id: "purchases", label: "Purchases", right: api.purchaseList.scope, content: <Purchases buyer={id} /> },
        { id: "sessions", label: "Sessions", content: <Sessions player={player} /> },
        { id: "reports", label: "Reports", right: api.reportList.scope, content: <PlayerReports id={id} /> },
        { id: "notes", label: "Notes", right: api.noteList.scope, content: <Notes id={id} /> },
      ]}
    />
  );
}
