import { Container } from "@mantine/core";
import { Navigate, useLocation } from "react-router";
import { api } from "../api.gen";
import { isLoggedOut, Loaded, sessionKey, useData } from "../ui/data";
import { Session } from "../ui/session";
import { Login, useReturnFromSso } from "./Login";
import { Shell } from "./Shell";

async function loadSession() {
  try {
    return await api.meGet({});
  } catch (error) {
    if (isLoggedOut(error)) return null;
    throw error;
  }
}

/** Shows the console, or the login form. The form keeps the URL, so that deep links survive a login. */
export function App() {
  const { pathname } = useLocation();
  const atLogin = pathname === "/login";
  const session = useData(sessionKey, loadSession, { every: 30_000, enabled: !atLogin });
  useReturnFromSso(!!session.data);
  if (atLogin || session.data === null) return <Login />;
  if (!session.data)
    return (
      <Container size="xs" mt="20vh">
        <Loaded query={session} errorTitle="The server is unavailable">
          {() => null}
        </Loaded>
      </Container>
    );
  if (session.data.must_enroll && pathname !== "/account") return <Navigate to="/account" replace />;
  return (
    <Session value={session.data}>
      <Shell />
    </Session>
  );
}
