import { createContext } from "react";

/** Keeps the open dialog's edits from being lost to a stray key, the Back button or an expired login. */
export const Editing = createContext<{
  unsaved: boolean;
  setUnsaved: (unsaved: boolean) => void;
  /** The login has expired, and the dialog is hidden until the next one. */
  locked: boolean;
}>({ unsaved: false, setUnsaved: () => {}, locked: false });
