import { Badge, Button, Group, Select, SimpleGrid, Text } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { Send } from "lucide-react";
import { useState } from "react";
import { api, type Endpoint, type EndpointResult } from "../../api.gen";
import {
  Action,
  definePage,
  Empty,
  Failure,
  formatDuration,
  indentJson,
  JsonEditor,
  jsonError,
  JsonView,
  Loaded,
  Page,
  Panel,
  revealHidden,
  useData,
  useParam,
  UserText,
} from "../../ui";
import { PlayerFilter } from "../players/picker";

export default definePage({
  path: "/explorer",
  title: "API explorer",
  right: api.explorerCall.scope,
  nav: { section: "Develop", icon: Send, order: 40 },
  component: ExplorerPage,
});

const isFunction = (e: Endpoint) => e.name.startsWith("rpc/");

function ExplorerPage() {
  const list = useData(["endpoints"], () => api.explorerList({}));
  return (
    <Page title="API explorer" description="Call the live game as a player or as the backend. Every call is audited.">
      <Loaded query={list}>{({ endpoints }) => <Explorer endpoints={endpoints} />}</Loaded>
    </Page>
  );
}

function Explorer({ endpoints }: { endpoints: Endpoint[] }) {
  const [name, setName] = useParam("endpoint", "GetAccount");
  const [player] = useParam("player");
  const chosen = endpoints.find((e) => e.name === name);
  const options = (functions: boolean) =>
    endpoints.filter((e) => isFunction(e) === functions).map((e) => ({ value: e.name, label: revealHidden(e.name) }));
  return (
    <>
      <Group gap="xs">
        <Select
          aria-label="Endpoint"
          w={340}
          searchable
          allowDeselect={false}
          nothingFoundMessage="No endpoint matches"
          data={[
            { group: "RPC functions", items: options(true) },
            { group: "API methods", items: options(false) },
          ]}
          value={name}
          onFocus={(e) => e.target.select()}
          onChange={(next) => next && setName(next)}
        />
        {!chosen?.login && <PlayerFilter placeholder="Call as a player" />}
      </Group>
      {chosen ? (
        <Call key={name} endpoint={chosen} player={chosen.login ? "" : player} />
      ) : (
        <Empty title="This endpoint does not exist">Choose another one from the list.</Empty>
      )}
    </>
  );
}

function Call({ endpoint, player }: { endpoint: Endpoint; player: string }) {
  const [body, setBody] = useState(indentJson(endpoint.template));
  const [vars, setVars] = useState("{}");
  const call = useMutation({
    mutationFn: () =>
      api.explorerCall({
        endpoint: endpoint.name,
        user_id: player,
        body,
        vars: player ? (JSON.parse(vars || "{}") as Record<string, string>) : undefined,
      }),
  });
  const caller = player ? "the chosen player" : endpoint.login ? "a new client" : "the backend";
  const problem = player
    ? jsonError(vars || "{}") && "Correct the session variables."
    : endpoint.needs_player && "Choose a player to call this method.";
  return (
    <SimpleGrid cols={{ base: 1, md: 2 }} style={{ alignItems: "start" }}>
      <Panel
        title="Request"
        description={
          <UserText mono wrap>
            {endpoint.route}
          </UserText>
        }
      >
        {isFunction(endpoint) ? (
          <JsonEditor
            label="Payload"
            description="The function receives this text unchanged."
            error={false}
            value={body}
            onChange={setBody}
          />
        ) : (
          <JsonEditor
            label="Fields"
            description="Path, query and body fields together. A null field is not set."
            value={body}
            onChange={setBody}
          />
        )}
        {player && <JsonEditor label="Session variables" rows={1} value={vars} onChange={setVars} />}
        <Group justify="space-between">
          <Text size="sm" c="dimmed">
            {problem || `Runs as ${caller}, ${player || endpoint.login ? "with" : "without"} hooks.`}
          </Text>
          {endpoint.read_only ? (
            <Button
              leftSection={<Send size={15} />}
              disabled={!!problem}
              loading={call.isPending}
              onClick={() => call.mutate()}
            >
              Send
            </Button>
          ) : (
            <Action
              label="Send"
              title={`Call ${endpoint.name}`}
              icon={Send}
              primary
              disabled={problem}
              description={`This runs as ${caller} in the live game. It can change or delete data, and cannot be undone.`}
              run={() => call.mutateAsync()}
            />
          )}
        </Group>
      </Panel>
      <Panel title="Response" actions={call.data && <Outcome {...call.data} />}>
        {call.error && <Failure error={call.error} />}
        {call.data?.body && <JsonView text={call.data.body} />}
        {call.data?.body === "" && <Empty title="The response is empty" />}
        {call.isIdle && <Empty icon={Send} title="Send a request to see its response" />}
      </Panel>
    </SimpleGrid>
  );
}

function Outcome({ status, code, seconds }: EndpointResult) {
  return (
    <Group gap="xs" role="status">
      <Text size="xs" c="dimmed">
        {formatDuration(seconds)}
      </Text>
      <Badge color={code ? "red" : "teal"}>
        {status} {code ?? "OK"}
      </Badge>
    </Group>
  );
}
