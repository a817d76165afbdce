import { Alert, Button, Center, Code, Divider, PasswordInput, Stack, Text, TextInput, Title } from "@mantine/core";
import { useDocumentTitle, useInputState } from "@mantine/hooks";
import { useMutation } from "@tanstack/react-query";
import { useEffect, useState } from "react";
import { useLocation, useNavigate } from "react-router";
import { api } from "../api.gen";
import { Failure, useData, useParam } from "../ui";
import { queries } from "../ui/data";
import { Brand } from "./Brand";

/** The key in sessionStorage for the view that was requested before a single sign-on. */
const returnKey = "throng-return-to";

/** Opens the view that was requested before a single sign-on, which always ends at the home page. */
export function useReturnFromSso(loggedIn: boolean) {
  const navigate = useNavigate();
  useEffect(() => {
    const target = sessionStorage.getItem(returnKey);
    if (!loggedIn || !target) return;
    sessionStorage.removeItem(returnKey);
    void navigate(target, { replace: true });
  }, [loggedIn, navigate]);
}

/** Logs in with a password, with single sign-on, or with the secret of a login link. */
export function Login({ ended, unsaved }: { ended: boolean; unsaved: boolean }) {
  const { pathname, search, hash } = useLocation();
  const navigate = useNavigate();
  const target = pathname === "/login" ? "/" : pathname + search;
  const options = useData(["login options"], () => api.loginOptions({}));
  const [failed] = useParam("error");
  useDocumentTitle("Log in · Throng");

  function enter() {
    void queries.resetQueries(); // the cache may hold the previous user's data
    void navigate(target, { replace: true });
  }
  const { mutate: redeem, error } = useMutation({
    mutationFn: (link: string) => api.loginLink({ link }),
    onSuccess: enter,
  });
  useEffect(() => {
    const link = new URLSearchParams(hash.slice(1)).get("link");
    if (!link) return;
    void navigate("/login", { replace: true }); // remove the secret from the address bar
    redeem(link);
  }, [hash, navigate, redeem]);

  return (
    <Center component="main" className="login" p="md">
      <Stack className="panel" w={400} p="xl">
        <Brand />
        <Title order={1}>Log in to the console</Title>
        {ended && (
          <Alert role="status" color="yellow" title="Your session has ended">
            {unsaved && "Your edit was not saved. Log in again to return to it."}
          </Alert>
        )}
        {error && <Failure title="The login link did not work" error={error} />}
        {failed && (
          <Failure error={new Error("Single sign-on failed. An admin can find the reason in the audit log.")} />
        )}
        <PasswordForm enter={enter} />
        {options.data?.oidc && (
          <>
            <Divider label="or" />
            <Button
              component="a"
              variant="default"
              href="/admin/login/oidc"
              onClick={() => sessionStorage.setItem(returnKey, target)}
            >
              Use single sign-on
            </Button>
          </>
        )}
        <Text size="xs" c="dimmed">
          No account yet? Ask an admin, or get a login link by running{" "}
          <Code className="nowrap">throng admin console</Code> on the server.
        </Text>
      </Stack>
    </Center>
  );
}

function PasswordForm({ enter }: { enter: () => void }) {
  const [name, setName] = useInputState("");
  const [password, setPassword] = useInputState("");
  const [code, setCode] = useInputState("");
  const [needsCode, setNeedsCode] = useState(false);
  const login = useMutation({
    mutationFn: () => api.loginPassword({ name, password, code }),
    onSuccess: (reply) => (reply.code_required ? setNeedsCode(true) : enter()),
  });
  const required = { required: true, withAsterisk: false };
  return (
    <Stack
      component="form"
      onSubmit={(e) => {
        e.preventDefault();
        login.mutate();
      }}
    >
      <TextInput {...required} label="Name" autoComplete="username" autoFocus value={name} onChange={setName} />
      <PasswordInput
        {...required}
        label="Password"
        autoComplete="current-password"
        value={password}
        onChange={setPassword}
      />
      {needsCode && (
        <TextInput
          {...required}
          label="One-time code"
          description="Enter the code from your authenticator app, or a recovery code."
          autoComplete="one-time-code"
          autoFocus
          value={code}
          onChange={setCode}
        />
      )}
      {login.error && <Failure error={login.error} />}
      <Button type="submit" loading={login.isPending}>
        Log in
      </Button>
    </Stack>
  );
}
