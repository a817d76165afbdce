import { Alert, Badge, Group, Image, Stack } from "@mantine/core";
import { api, type CodeSetup } from "../../api.gen";
import { Action, definePage, Facts, field, Page, Panel, plural, useDialog, useSession } from "../../ui";
import { Form } from "../../ui/form";
import { loginMethods, newPasswordField } from "./fields";
import { Secret } from "./Secret";

export default definePage({ path: "/account", title: "My account", component: Account });

function Account() {
  const me = useSession();
  const scopes = me.scopes.toSorted().map((s) => (
    <Badge key={s} color="gray">
      {s}
    </Badge>
  ));
  return (
    <Page title="My account">
      {me.must_enroll && (
        <Alert color="orange" title="One-time codes are required">
          Set them up below to use the console.
        </Alert>
      )}
      <Panel>
        <Facts
          items={{
            Name: me.name,
            Role: me.role,
            "Logs in with": loginMethods[me.kind],
            Scopes: scopes.length > 0 ? <Group gap={4}>{scopes}</Group> : undefined,
          }}
        />
      </Panel>
      {me.kind === "staff" && (
        <>
          <Password />
          <Codes />
        </>
      )}
    </Page>
  );
}

/** Returns the fields with which the user confirms a change to their own account. */
function useProof(): { password: field.Field<string>; code?: field.Field<string | undefined> } {
  const password = field.text("Current password", { type: "password", required: true });
  const code = field.text("One-time code", {
    required: true,
    description: "An unused code from your app, or a recovery code.",
  });
  return useSession().code_enabled ? { password, code } : { password };
}

function Password() {
  const fields = {
    ...useProof(),
    new_password: newPasswordField("New password"),
    repeated: field.text("Repeat it", { type: "password", required: true }),
  };
  return (
    <Panel
      title="Password"
      description="Changing your password ends your sessions in other browsers."
      actions={
        <Action
          label="Change password"
          fields={fields}
          run={({ repeated, ...values }) =>
            repeated === values.new_password
              ? api.meSetPassword(values)
              : Promise.reject(new Error("The new passwords differ."))
          }
          done="Your password is changed"
        />
      }
    />
  );
}

function Codes() {
  const { code_enabled, recovery_codes_left } = useSession();
  const proof = useProof();
  const openDialog = useDialog();
  return (
    <Panel
      title="One-time codes"
      description={
        code_enabled
          ? `On. You have ${plural(recovery_codes_left, "recovery code")} left.`
          : "Off. With an authenticator app, a stolen password is not enough to log in."
      }
      actions={
        <>
          <Action
            primary={!code_enabled}
            label={code_enabled ? "Set up again" : "Set up"}
            title="Set up one-time codes"
            submit="Continue"
            fields={proof}
            run={(values) => api.meStartCodes(values)}
            onDone={(setup) =>
              openDialog({ title: "Connect your app", content: (close) => <Confirm setup={setup} close={close} /> })
            }
          />
          {code_enabled && (
            <Action
              label="Turn off"
              danger="Your password alone will be enough to log in, and your recovery codes are deleted."
              fields={proof}
              run={(values) => api.meDisableCodes(values)}
              done="One-time codes are off"
            />
          )}
        </>
      }
    />
  );
}

function Confirm({ setup, close }: { setup: CodeSetup; close: () => void }) {
  return (
    <Form
      label="Turn on"
      close={close}
      description={
        <Stack gap="sm">
          <Image
            src={setup.image}
            alt="QR code for your authenticator app"
            w={224}
            p={12}
            bg="white"
            radius="md"
            mx="auto"
          />
          <Secret value={setup.secret}>Scan the QR code with your authenticator app, or enter this key:</Secret>
        </Stack>
      }
      fields={{ code: field.text("Code from the app", { required: true }) }}
      run={(values) => api.meConfirmCodes(values)}
      renderResult={({ codes }) => (
        <Secret value={codes.join("\n")}>
          Keep these recovery codes in a safe place. Each one logs you in once if you lose the app. They cannot be shown
          again.
        </Secret>
      )}
    />
  );
}
