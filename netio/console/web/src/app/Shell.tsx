import {
  ActionIcon,
  AppShell,
  Burger,
  Button,
  Group,
  useComputedColorScheme,
  useMantineColorScheme,
} from "@mantine/core";
import { useDisclosure, useDocumentTitle } from "@mantine/hooks";
import { Compass, Lock, Moon, Sun } from "lucide-react";
import { useEffect } from "react";
import { NavLink, Route, Routes, useLocation } from "react-router";
import { Empty, useCan, type PageDeclaration } from "../ui";
import { Dialogs } from "../ui/dialog";
import { AccountMenu } from "./AccountMenu";
import { Boundary } from "./Boundary";
import { Brand } from "./Brand";
import { ClosedBanner } from "./ClosedBanner";
import { Jump } from "./Jump";
import { navigation, pages } from "./pages";

/** The header, the sidebar and the current page. */
export function Shell() {
  const can = useCan();
  const allowed = pages.filter((p) => can(p.right));
  const [menuOpen, menu] = useDisclosure();
  const { pathname } = useLocation();
  useEffect(() => {
    scrollTo(0, 0);
  }, [pathname]);
  return (
    <AppShell
      layout="alt"
      padding="lg"
      header={{ height: 52 }}
      navbar={{ width: 208, breakpoint: "sm", collapsed: { mobile: !menuOpen } }}
    >
      <Button className="skip" onClick={() => document.querySelector("main")?.focus()}>
        Skip to content
      </Button>
      <AppShell.Navbar className="sidebar" aria-label="Pages" withBorder={false}>
        <Group h={52} px={18} justify="space-between">
          <Brand />
          <Burger opened onClick={menu.close} hiddenFrom="sm" size="sm" color="white" aria-label="Hide pages" />
        </Group>
        <div className="sidebar-links">
          {navigation(allowed).map(({ section, entries }) => (
            <div key={section}>
              {section !== "Home" && <div className="sidebar-section">{section}</div>}
              {entries.map(({ path, title, nav }) => (
                <NavLink key={path} to={path} onClick={menu.close}>
                  {nav && <nav.icon size={15} />}
                  {title}
                </NavLink>
              ))}
            </div>
          ))}
        </div>
      </AppShell.Navbar>
      <AppShell.Header style={{ borderColor: "var(--line)" }}>
        <Group h="100%" px="lg" gap="xs" wrap="nowrap">
          <Burger onClick={menu.open} hiddenFrom="sm" size="sm" aria-label="Show pages" />
          <Jump pages={allowed} />
          <ThemeSwitch />
          <AccountMenu />
        </Group>
      </AppShell.Header>
      <AppShell.Main tabIndex={-1}>
        <ClosedBanner />
        <Dialogs>
          <Boundary key={pathname}>
            <Routes>
              {pages.map((page) => (
                <Route key={page.path} path={page.path} element={<Guarded page={page} />} />
              ))}
              <Route
                path="*"
                element={
                  <Empty icon={Compass} title="Page not found">
                    Check the address, or choose a page in the sidebar.
                  </Empty>
                }
              />
            </Routes>
          </Boundary>
        </Dialogs>
      </AppShell.Main>
    </AppShell>
  );
}

function Guarded({ page }: { page: PageDeclaration }) {
  const can = useCan();
  useDocumentTitle(`${page.title} · Throng`);
  if (can(page.right)) return <page.component />;
  return (
    <Empty icon={Lock} title="Your role cannot open this page">
      An admin can change your role.
    </Empty>
  );
}

function ThemeSwitch() {
  const { setColorScheme } = useMantineColorScheme();
  const other = useComputedColorScheme() === "dark" ? "light" : "dark";
  return (
    <ActionIcon
      ml="auto"
      size="lg"
      variant="subtle"
      color="gray"
      aria-label={`Use the ${other} theme`}
      onClick={() => setColorScheme(other)}
    >
      {other === "dark" ? <Moon size={17} /> : <Sun size={17} />}
    </ActionIcon>
  );
}
