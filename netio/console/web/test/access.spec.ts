import type { Page } from "@playwright/test";
import { createHmac } from "node:crypto";
import { readFile } from "node:fs/promises";
import { admin, expect, screenshot, submit, test } from "./harness";

const password = "correct horse battery";
const click = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).last().click();
const input = (page: Page, label: string) => page.getByRole("dialog").getByLabel(label);

/** Computes the current one-time code for a base32 secret, as an authenticator app does. */
function oneTimeCode(secret: string) {
  const bits = secret.replace(/./g, (c) => "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".indexOf(c).toString(2).padStart(5, "0"));
  const key = Buffer.from(bits.match(/.{8}/g)!.map((byte) => parseInt(byte, 2)));
  const step = Buffer.alloc(8);
  step.writeUInt32BE(Math.floor(Date.now() / 30_000), 4);
  const mac = createHmac("sha1", key).update(step).digest();
  return String((mac.readUInt32BE(mac.readUInt8(19) & 15) & 0x7fffffff) % 1e6).padStart(6, "0");
}

async function logIn(page: Page, name: string, secret: string) {
  await page.goto("/console/account");
  await page.getByLabel(/^Name/).fill(name);
  await page.getByLabel(/^Password/).fill(secret);
  await click(page, "Log in");
}

test("an admin adds, edits and removes an account, and finds that in the audit log", async ({ page, open }) => {
  await open("/staff");
  await click(page, "Add account");
  await input(page, "Name").fill("daria");
  await input(page, "Password").fill(password);
  await submit(page);
  const row = page.getByRole("row", { name: /daria/ });
  await row.getByRole("button", { name: "Edit" }).click();
  await input(page, "Role").selectOption("developer");
  await submit(page);
  await expect(row).toContainText("developer");
  await row.getByLabel("More actions").click();
  await screenshot(page, "staff-actions");
  await page.getByRole("menuitem", { name: "Remove" }).click();
  await submit(page);
  await expect(row).toHaveCount(0);
  await open("/audit?search=daria");
  await expect(row).toContainText(["staff.remove", "role=developer", "staff.create"]);
  await page.getByLabel("To", { exact: true }).pressSequentially("01012020");
  await expect(page).toHaveURL(/to=2020-01-01/);
  await expect(page.getByText("No entry matches")).toBeVisible();
});

test("a key works until it is revoked, and the log shows its input as text", async ({ page, open, request }) => {
  await open("/keys");
  await click(page, "Create key");
  await page.getByRole("dialog").getByRole("textbox", { name: "Name" }).fill("web-shop");
  await input(page, "cluster.read").check();
  await screenshot(page, "key-create");
  await click(page, "Create key");
  const headers = { Authorization: `Bearer ${await page.getByText(/^throng_key_/).innerText()}` };
  await click(page, "Done");
  await screenshot(page, "key-list");
  const name = "=1+1<img src=x onerror=alert(1)>";
  await expect(await request.get("/admin/cluster", { headers })).toBeOK();
  expect((await request.post("/admin/staff/remove", { headers, data: { name } })).status()).toBe(403);
  await Promise.all([page.waitForEvent("download"), click(page, "Export CSV")]);
  await page
    .getByRole("row", { name: /web-shop/ })
    .getByRole("button", { name: "Revoke" })
    .click();
  await submit(page);
  expect((await request.get("/admin/cluster", { headers })).status()).toBe(401);

  await open("/audit");
  await expect(page.getByRole("row", { name: /console.export API keys/ })).toBeVisible();
  await screenshot(page, "audit-entries");
  await open("/audit?actor=key:web-shop");
  const [file] = await Promise.all([page.waitForEvent("download"), click(page, "Export CSV")]);
  expect(await readFile(await file.path(), "utf8")).toContain(`"'${name}","","refused"`);
  await click(page, "View");
  await expect(page.getByRole("dialog")).toContainText(name);
  await screenshot(page, "audit-entry");
});

test("staff change their password and set up required one-time codes", async ({ page, context, allowStatus }) => {
  allowStatus(401);
  await admin("/admin/staff/create", { name: "omar", role: "support", password });
  await admin("/admin/staff/policy", { require_codes: true });
  await logIn(page, "omar", password);
  await expect(page.getByText("One-time codes are required")).toBeVisible();
  await screenshot(page, "account-required");
  await click(page, "Change password");
  await input(page, "Current password").fill(password);
  await input(page, "New password").fill(`${password}!`);
  await input(page, "Repeat it").fill(`${password}!`);
  await submit(page);

  await click(page, "Set up");
  await input(page, "Current password").fill(`${password}!`);
  await click(page, "Continue");
  await input(page, "Code from the app").fill(oneTimeCode(await page.getByText(/^[A-Z2-7]{32}$/).innerText()));
  await screenshot(page, "account-codes");
  await click(page, "Turn on");
  await expect(page.getByText("One-time codes are required")).toBeHidden();
  const recovery = await page.getByText(/^([A-Z2-7]{4}-){3}/).innerText();

  await context.clearCookies();
  await logIn(page, "omar", `${password}!`);
  await page.getByLabel("One-time code").fill(recovery.slice(0, 19));
  await click(page, "Log in");
  await expect(page.getByText("9 recovery codes left")).toBeVisible();
  await screenshot(page, "account");
});

test.afterAll(() => admin("/admin/staff/policy", { require_codes: false }));
