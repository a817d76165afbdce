import { field } from "../../ui";

export const nameField = field.text("Name", {
  required: true,
  description: "Lower-case letters, digits and . _ @ + -",
});

export const newPasswordField = (label: string) =>
  field.text(label, { type: "password", required: true, description: "At least 12 characters." });

/** How an account logs in, by its kind. */
export const loginMethods: Record<string, string> = { staff: "Password", oidc: "Single sign-on", link: "Login link" };
