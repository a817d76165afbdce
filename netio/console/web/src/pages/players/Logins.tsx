import { api, type Player } from "../../api.gen";
import { Action, field, Id, PagedTable, Time } from "../../ui";
import { Name, Toolbar } from "./parts";

const pageRows = 50;
const providers = [
  "device",
  "custom",
  "email",
  "apple",
  "facebook",
  "facebookinstant",
  "gamecenter",
  "google",
  "steam",
  "jwt",
  { value: "game", label: "one of the game's own" },
];

/** The id of a login from the game's own provider starts with that provider's name. */
function loginOf({ provider, id }: { provider: string; id: string }) {
  if (provider !== "game") return { provider, id };
  const [name = "", ...rest] = id.split(":");
  return { provider: `game-${name.toLowerCase()}`, id: rest.join(":") };
}

export function Logins({ player: { user_id, username, logins } }: { player: Player }) {
  const email = logins.find((l) => l.provider === "email")?.id;
  // The account holds all logins, and an imported one can have thousands of devices.
  function load(cursor: string) {
    const end = Number(cursor) + pageRows;
    return Promise.resolve({ rows: logins.slice(end - pageRows, end), next: end < logins.length ? String(end) : "" });
  }
  return (
    <>
      <Toolbar start="Keep device ids and custom ids private: they can be enough to log in.">
        <Action
          label="Set e-mail and password"
          submit="Save"
          right={api.playerLink.scope}
          description="This replaces the player's address and password. Devices that are logged in stay logged in."
          fields={{
            id: field.text("E-mail address", {
              required: true,
              initial: email,
            }),
            password: field.text("New password", { required: true, type: "password" }),
          }}
          run={(v) => api.playerLink({ user_id, provider: "email", ...v })}
          done="The login is saved"
        />
        <Action
          label="Add login"
          right={api.playerLink.scope}
          description="A player can have several device ids. A new custom id replaces the current one."
          fields={{
            provider: field.select("Provider", ["device", "custom"]),
            id: field.text("Login id", { required: true }),
          }}
          run={(v) => api.playerLink({ user_id, ...v })}
          done="The login is added"
        />
        <Action
          label="Move login here"
          submit="Move"
          right={api.playerMoveLogin.scope}
          description="This takes a login from the account that has it, such as the empty account of a new phone."
          fields={{
            provider: field.select("Provider", providers),
            id: field.name("Login id", {
              required: true,
              description: "For one of the game's own providers, start with its name, as in discord:1234.",
            }),
          }}
          preview={(v) => api.playerFind(loginOf(v))}
          renderPreview={(from) =>
            from.user_id === user_id ? (
              "This player already has the login."
            ) : (
              <div>
                It belongs to <Name>{from.username}</Name>, created <Time value={from.created} />. That account is
                logged out{from.logins.length === 1 && ", and is left without a login"}.
              </div>
            )
          }
          run={(v) => api.playerMoveLogin({ user_id, ...loginOf(v) })}
          done="The login is moved"
        />
        {email && (
          <Action
            label="Send reset code"
            submit="Send"
            right={api.recoverySendReset.scope}
            description={
              <>
                This e-mails a code to <Name>{email}</Name>, with which the player can choose a new password in the
                game.
              </>
            }
            run={() => api.recoverySendReset({ email })}
            done="The e-mail is on its way"
          />
        )}
      </Toolbar>
      <PagedTable
        name="Logins"
        deps={[logins]}
        load={load}
        empty="This player has no way to log in"
        columns={[
          { title: "Provider", value: (l) => l.provider, width: 180 },
          {
            title: "Login id",
            value: (l) => l.id,
            render: (l) => (l.id ? <Id value={l.id} full /> : "Hidden for your role"),
          },
        ]}
        actions={(login) => (
          <Action
            label="Remove"
            title="Remove login"
            right={api.playerUnlink.scope}
            disabled={logins.length === 1 && "Add another login before you remove the last one."}
            danger={
              <>
                <Name>{username}</Name> will no longer be able to log in with <Name>{login.id}</Name>. Devices that are
                logged in stay logged in.
              </>
            }
            run={() => api.playerUnlink({ user_id, ...login })}
            done="The login is removed"
          />
        )}
      />
    </>
  );
}
