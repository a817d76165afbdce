import { Bell } from "lucide-react";
import { api } from "../../api.gen";
import { definePage, Page, useParam } from "../../ui";
import { PlayerFilter } from "../players/picker";
import { Notifications, NotifyAll, NotifyPlayer } from "./Notifications";

export default definePage({
  path: "/notifications",
  title: "Notifications",
  right: api.notificationList.scope,
  nav: { section: "Game", icon: Bell, order: 70 },
  component: NotificationsPage,
});

function NotificationsPage() {
  const [id] = useParam("player");
  return (
    <Page
      title="Notifications"
      description={
        id
          ? "This player's stored notifications, oldest first."
          : "Notifications to all players, newest first. Choose a player to see theirs."
      }
      actions={
        <>
          <NotifyAll />
          <NotifyPlayer id={id} />
        </>
      }
    >
      <PlayerFilter />
      <Notifications id={id} />
    </Page>
  );
}
