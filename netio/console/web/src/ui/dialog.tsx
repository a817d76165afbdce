import { ActionIcon, Alert, Button, Menu, Modal, Tooltip } from "@mantine/core";
import { Ellipsis, type LucideIcon } from "lucide-react";
import { createContext, use, useRef, useState, type ReactNode } from "react";
import { useLocation } from "react-router";
import { Editing } from "./editing";
import { Form, type FormProps } from "./form";
import { useCan, type Right } from "./session";
import { Value } from "./values";

interface Dialog {
  title: ReactNode;
  wide?: boolean;
  content: (close: () => void) => ReactNode;
}

const OpenDialog = createContext<(dialog: Dialog) => void>(() => {});
const InMenu = createContext(false);
/** True inside a table row, where buttons are smaller. */
export const InRow = createContext(false);

/** Returns a function that opens a dialog with any content. For a change, use Action instead. */
export const useDialog = () => use(OpenDialog);

/** Holds the open dialog, so that it stays open when the row that opened it is refreshed. */
export function Dialogs({ children }: { children: ReactNode }) {
  const [dialog, setDialog] = useState<Dialog>();
  const { unsaved, locked } = use(Editing);
  const [asked, setAsked] = useState<Dialog>();
  const { pathname } = useLocation();
  const [shownAt, setShownAt] = useState(pathname);
  if (shownAt !== pathname) {
    setShownAt(pathname);
    if (!unsaved) setDialog(undefined);
  }
  // A slow request may finish after its dialog was dismissed, and must not close a newer one.
  const close = () => setDialog((current) => (current === dialog ? undefined : current));
  return (
    <OpenDialog value={setDialog}>
      {children}
      <Modal
        opened={!!dialog && !locked}
        keepMounted={unsaved}
        // In the default mode, a change of keepMounted mounts the form again, which loses the first edit.
        keepMountedMode="display-none"
        onClose={unsaved ? () => setAsked(dialog) : close}
        title={<Value wrap>{dialog?.title}</Value>}
        size={dialog?.wide ? 760 : 500}
        padding="lg"
        closeOnClickOutside={false}
        closeButtonProps={{ "aria-label": "Close dialog" }}
        transitionProps={{ duration: 0 }}
      >
        {unsaved && asked === dialog && (
          <Alert color="yellow" mb="md">
            Your changes are not saved. Choose Cancel to discard them.
          </Alert>
        )}
        {dialog?.content(close)}
      </Modal>
    </OpenDialog>
  );
}

interface ActionProps<Values, Result, Plan> extends FormProps<Values, Result, Plan> {
  /** The dialog's title. It defaults to the label. */
  title?: ReactNode;
  icon?: LucideIcon;
  /** The button is disabled for staff without this right. */
  right?: Right;
  /** The reason why the action is not possible now. It disables the button. */
  disabled?: string | false;
  /** Highlights the button as the main action of the page. */
  primary?: boolean;
  wide?: boolean;
}

/**
 * A button that opens a form or a confirmation and then makes a change. The dialog keeps the props
 * from the moment of the click, so run sees the same version of an object as the form does.
 */
export function Action<Values, Result, Plan = undefined>(props: ActionProps<Values, Result, Plan>) {
  const { label, title = label, icon: Icon, danger, primary, wide } = props;
  const openDialog = useDialog();
  const can = useCan();
  const inRow = use(InRow);
  const refusal = can(props.right) ? props.disabled : "Your role does not allow this.";
  const shared = {
    children: label,
    leftSection: Icon && <Icon size={15} />,
    color: danger ? "red" : undefined,
    disabled: !!refusal,
    onClick: () => openDialog({ title, wide, content: (close) => <Form {...props} close={close} /> }),
  };
  const variant = inRow ? "subtle" : danger ? "light" : primary ? "filled" : "default";
  const button = use(InMenu) ? (
    <Menu.Item {...shared} />
  ) : (
    <Button {...shared} variant={variant} size={inRow ? "compact-sm" : "sm"} />
  );
  return refusal ? <Tooltip label={refusal}>{button}</Tooltip> : button;
}

/** A drop-down menu of Action elements. */
export function ActionMenu({ label = "More actions", children }: { label?: string; children: ReactNode }) {
  const inRow = use(InRow);
  const button = useRef<HTMLButtonElement>(null);
  // The menu's own returnFocus is delayed, and would take the focus away from a new dialog.
  return (
    <Menu returnFocus={false} onClose={() => button.current?.focus()} position="bottom-end" shadow="md">
      <Menu.Target>
        <ActionIcon
          ref={button}
          aria-label={label}
          color="gray"
          variant={inRow ? "subtle" : "default"}
          size={inRow ? 26 : 36}
        >
          <Ellipsis size={16} />
        </ActionIcon>
      </Menu.Target>
      <Menu.Dropdown miw={170}>
        <InMenu value>{children}</InMenu>
      </Menu.Dropdown>
    </Menu>
  );
}
