import { Badge, Box, Button, Menu } from "@mantine/core";
import { notifications } from "@mantine/notifications";
import { ChevronDown, LogOut, Scale, UserRound } from "lucide-react";
import { Link } from "react-router";
import { api } from "../api.gen";
import { UserText, useSession } from "../ui";
import { isLoggedOut } from "../ui/data";

async function logOut() {
  try {
    await api.meLogout({});
  } catch (error) {
    if (!isLoggedOut(error)) {
      notifications.show({ color: "red", title: "You are still logged in", message: (error as Error).message });
      return;
    }
  }
  location.assign("/console/login"); // a full page load discards all cached data
}

/** Shows who is logged in, with a menu to log out. */
export function AccountMenu() {
  const { kind, name, role } = useSession();
  return (
    <Menu position="bottom-end" shadow="md">
      <Menu.Target>
        <Button
          aria-label="Account menu"
          variant="subtle"
          color="gray"
          c="var(--mantine-color-text)"
          px="xs"
          lh={1.5}
          flex="none"
          rightSection={<ChevronDown size={14} />}
        >
          <Box component="span" visibleFrom="xs">
            <UserText width={180}>{kind === "link" ? "Login link" : name}</UserText>
          </Box>
          <Badge component="span" ml="xs">
            {role}
          </Badge>
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        <Menu.Item component={Link} to="/account" leftSection={<UserRound size={15} />}>
          My account
        </Menu.Item>
        <Menu.Item component="a" href="/console/assets/licenses.txt" target="_blank" leftSection={<Scale size={15} />}>
          Open-source licences
        </Menu.Item>
        <Menu.Divider />
        <Menu.Item onClick={() => void logOut()} leftSection={<LogOut size={15} />}>
          Log out
        </Menu.Item>
      </Menu.Dropdown>
    </Menu>
  );
}
