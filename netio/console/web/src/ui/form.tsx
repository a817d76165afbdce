import { Alert, Button, Group, SimpleGrid, Stack } from "@mantine/core";
import { notifications } from "@mantine/notifications";
import { useMutation } from "@tanstack/react-query";
import { TriangleAlert } from "lucide-react";
import { use, useLayoutEffect, useState, type ReactNode, type SyntheticEvent } from "react";
import { Loaded, refresh, usePreview } from "./data";
import { Editing } from "./editing";
import type { Field } from "./field";
import { Failure } from "./states";

export interface FormProps<Values, Result, Plan> {
  /** A verb for the action, such as "Ban". */
  label: string;
  /** The text of the submit button. It defaults to the label. */
  submit?: string;
  /** Explains what will happen. */
  description?: ReactNode;
  /** Marks the action as destructive, and explains what will be lost. */
  danger?: ReactNode;
  fields?: { [Name in keyof Values]: Field<Values[Name]> };
  /** Asks the server what the action would do. The form can be submitted once that is shown. */
  preview?: (values: Values) => Promise<Plan>;
  /** Picks the values that the preview depends on. The default is all of them. */
  previewKey?: (values: Values) => unknown;
  renderPreview?: (plan: Plan) => ReactNode;
  /**
   * Makes the change. Afterwards, all data on the page is fetched again. The request id stays the
   * same while the dialog is open, so that the server can recognise a retry.
   */
  run: (values: Values, plan: Plan, requestId: string) => Promise<Result>;
  /** The notification to show after success. */
  done?: string;
  /** Called after success, for example to leave the page of a deleted object. */
  onDone?: (result: Result) => unknown;
  /** Keeps the dialog open to show the result, such as a new secret. */
  renderResult?: (result: Result) => ReactNode;
}

/** Holds the state of a form's fields. The values are undefined while any field is invalid. */
function useFields<Values>(fields: Record<string, Field<unknown>>, showErrors: boolean) {
  const [edits, setEdits] = useState<Record<string, unknown>>({});
  const all = Object.entries(fields).map(([name, field]) => {
    const value = name in edits ? edits[name] : field.initial;
    return { name, field, value, error: field.check?.(value) };
  });
  const inputs = all.map(({ name, field, value, error }) => (
    <div key={name} style={{ gridColumn: field.half ? undefined : "span 2" }}>
      {field.render(value, (next) => setEdits((old) => ({ ...old, [name]: next })), showErrors ? error : undefined)}
    </div>
  ));
  const edited = all.some(({ field, value }) => value !== field.initial);
  if (all.some(({ error }) => error)) return { inputs, edited };
  const entries = all.map(({ name, field, value }) => [name, field.finish?.(value) ?? value]);
  return { inputs, edited, values: Object.fromEntries(entries) as Values };
}

/** Makes the dialog focus the first input, or Cancel if the form has no inputs. */
function markFirstInput(form: HTMLFormElement | null) {
  form?.querySelector("input, textarea, select, [data-cancel]")?.setAttribute("data-autofocus", "");
}

/** The content of an Action's dialog. */
export function Form<Values, Result, Plan>(props: FormProps<Values, Result, Plan> & { close: () => void }) {
  const { description, danger, preview, renderResult, close } = props;
  const [submitted, setSubmitted] = useState(false);
  const { inputs, edited, values } = useFields<Values>(props.fields ?? {}, submitted || !!preview);
  const plan = usePreview(preview, values, props.previewKey);
  const [requestId] = useState(() => crypto.getRandomValues(new BigUint64Array(1))[0]!.toString(36));
  const change = useMutation({
    mutationFn: (valid: Values) => props.run(valid, plan.data as Plan, requestId),
    onSuccess: async (result) => {
      if (props.done) notifications.show({ color: "teal", role: "status", message: props.done });
      if (!renderResult) close();
      await props.onDone?.(result);
    },
    onError: () => {
      if (preview) void plan.refetch();
    },
    // Let a page that onDone has left unmount first, so that it does not fetch a deleted object.
    onSettled: () => void setTimeout(refresh),
  });
  const { setUnsaved } = use(Editing);
  const unsaved = edited && !change.isSuccess;
  // Before the next key press, which may be Escape.
  useLayoutEffect(() => {
    setUnsaved(unsaved);
    return () => setUnsaved(false);
  }, [unsaved, setUnsaved]);
  function submit(event: SyntheticEvent<HTMLFormElement>) {
    event.preventDefault();
    setSubmitted(true);
    // A partly entered time reads as empty, and only the browser can detect it.
    const partial = [...event.currentTarget.querySelectorAll("input")].find((input) => input.validity.badInput);
    if (partial) partial.reportValidity();
    else if (values && !change.isPending) change.mutate(values);
  }

  if (change.isSuccess && renderResult) {
    return (
      <Stack>
        {renderResult(change.data)}
        <Button ml="auto" autoFocus onClick={close}>
          Done
        </Button>
      </Stack>
    );
  }
  return (
    <form ref={markFirstInput} onSubmit={submit} noValidate>
      <Stack>
        {description && <div>{description}</div>}
        {danger && (
          <Alert role="note" color="orange" icon={<TriangleAlert size={18} />}>
            {danger}
          </Alert>
        )}
        {inputs.length > 0 && (
          <SimpleGrid cols={2} spacing="sm">
            {inputs}
          </SimpleGrid>
        )}
        {preview && values && (
          <Loaded query={plan} errorTitle="This is not possible now">
            {(data) => props.renderPreview?.(data)}
          </Loaded>
        )}
        {values && change.error && <Failure error={change.error} />}
        <Group justify="end" gap="xs">
          <Button variant="default" onClick={close} data-cancel>
            Cancel
          </Button>
          <Button
            type="submit"
            color={danger ? "red.9" : undefined}
            loading={change.isPending}
            disabled={preview && !plan.isSuccess}
          >
            {props.submit ?? props.label}
          </Button>
        </Group>
      </Stack>
    </form>
  );
}
