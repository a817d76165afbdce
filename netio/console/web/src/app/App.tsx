import { Container } from "@mantine/core";
import { useState } from "react";
import { Navigate, useLocation } from "react-router";
import { api, type Me } from "../api.gen";
import { isLoggedOut, Loaded, sessionKey, useData } from "../ui/data";
import { Editing } from "../ui/editing";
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
  const [unsaved, setUnsaved] = useState(false);
  const [last, setLast] = useState<Me>();
  if (session.data && session.data !== last) setLast(session.data);
  // After the login has expired, the console stays in place behind the form if it has an unsaved edit.
  const me = atLogin ? undefined : (session.data ?? (unsaved ? last : undefined));
  if (me?.must_enroll && pathname !== "/account") return <Navigate to="/account" replace />;
  return (
    <>
      {atLogin || session.data === null ? (
        <Login ended={!!last} unsaved={unsaved} />
      ) : (
        !session.data && (
          <Container size="xs" mt="20vh">
            <Loaded query={session} errorTitle="The server is unavailable">
              {() => null}
            </Loaded>
          </Container>
        )
      )}
      {me && (
        <div hidden={!session.data}>
          <Session value={me}>
            <Editing value={{ unsaved, setUnsaved, locked: !session.data }}>
              <Shell key={`${me.kind}:${me.name}`} />
            </Editing>
          </Session>
        </div>
      )}
    </>
  );
}
