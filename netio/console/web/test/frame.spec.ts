import { admin, expect, screenshot, test } from "./harness";

test("a password login keeps the deep link, and logout ends the session", async ({ page, allowStatus }) => {
  allowStatus(401);
  const password = "a long enough password";
  await admin("/admin/staff/create", { name: "dana", role: "developer", password });
  await page.goto("/console/configuration?q=shards");
  await page.getByLabel("Name").fill("dana");
  await screenshot(page, "login");
  await page.getByLabel("Password", { exact: true }).fill("not the password");
  await page.keyboard.press("Enter");
  await expect(page.getByRole("alert")).toBeVisible();
  await page.getByLabel("Password", { exact: true }).fill(password);
  await page.keyboard.press("Enter");
  await expect(page.getByRole("searchbox")).toHaveValue("shards");

  await page.getByRole("button", { name: "Account menu" }).click();
  await page.getByRole("menuitem", { name: "Log out" }).click();
  await page.waitForURL("/console/login");
  await page.goto("/console/");
  await expect(page.getByRole("button", { name: "Log in" })).toBeVisible();
});

test("a login link works once, and a lost session shows the login form", async ({ page, context, allowStatus }) => {
  allowStatus(401);
  const { url } = await admin<{ url: string }>("/admin/login/links", {});
  await page.goto(url);
  await expect(page.getByRole("heading", { name: "Overview" })).toBeVisible();
  expect(page.url()).not.toContain("link");
  await context.clearCookies();
  await expect(page.getByRole("button", { name: "Log in" })).toBeVisible();
  await page.goto(url);
  await expect(page.getByRole("alert")).toContainText("The login link did not work");
});

test("single sign-on returns to the requested view", async ({ page, allowStatus }) => {
  allowStatus(401);
  // A login link stands in for the identity provider. Both end at the home page.
  const { url } = await admin<{ url: string }>("/admin/login/links", {});
  await page.route("**/admin/login", (route) => route.fulfill({ json: { oidc: true } }));
  await page.route("**/admin/login/oidc", (route) =>
    route.fulfill({
      contentType: "text/html",
      body: `<link rel="icon" href="/console/assets/logo.svg"><a href="${url}">Continue</a>`,
    }),
  );
  await page.goto("/console/configuration?q=zone");
  await page.getByRole("link", { name: "Use single sign-on" }).click();
  await page.getByRole("link", { name: "Continue" }).click();
  await expect(page.getByRole("searchbox")).toHaveValue("zone");
});

test("a table's page survives a reload, and a filter resets it", async ({ page, open }) => {
  for (let i = 0; i < 53; i++) await admin("/admin/moves?rate=777777", {});
  await admin("/admin/moves?rate=0", {});
  await open("/audit?search=777777");
  const rows = page.locator("tbody tr");
  await expect(rows).toHaveCount(50);
  await page.getByRole("button", { name: "Next" }).click();
  await page.reload();
  await expect(rows).toHaveCount(3);
  await page.getByRole("button", { name: "Previous" }).click();
  await expect(rows).toHaveCount(50);
  await page.goBack();
  await expect(rows).toHaveCount(3);
  await page.getByLabel("Result").selectOption("ok");
  await expect(rows).toHaveCount(50);
});

test("pages and dialogs work with the keyboard", async ({ page, open }) => {
  await open("/missing");
  await expect(page.getByText("Page not found")).toBeVisible();
  await page.keyboard.press("Control+k");
  await page.keyboard.type("backu");
  await page.keyboard.press("Enter");
  const button = page.getByRole("button", { name: "Download a backup" });
  await expect(button).toBeVisible();
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await expect(page.getByRole("dialog").getByRole("checkbox")).toBeFocused();
  await page.keyboard.press("Escape");
  await expect(button).toBeFocused();

  await open("/cluster");
  const menu = page.getByRole("button", { name: "Actions for shard 1" });
  await menu.press("Enter");
  await page.getByRole("menuitem", { name: "Remove shard" }).press("Enter");
  await expect(page.getByRole("table", { name: "Plan" })).toBeVisible();
  await expect(page.getByRole("button", { name: "Cancel" })).toBeFocused();
  await page.keyboard.press("Escape");
  await expect(menu).toBeFocused();
});

test("filters and the theme survive a reload", async ({ page, open }) => {
  const text = "a%2F &b=#+";
  await open("/configuration");
  await page.getByRole("button", { name: "Use the dark theme" }).click();
  await page.getByRole("searchbox").fill(text);
  await expect(page.getByText("No setting matches")).toBeVisible();
  await page.reload();
  await expect(page.getByRole("searchbox")).toHaveValue(text);
  await expect(page.locator("html")).toHaveAttribute("data-mantine-color-scheme", "dark");
  await page.goBack();
  await expect(page.getByRole("searchbox")).toHaveValue("");
});

test("a failed request can be retried", async ({ page, open, allowStatus }) => {
  allowStatus(500);
  const json = { error: { code: "internal", message: "the disk failed" } };
  await page.route("**/admin/config*", (route) => route.fulfill({ status: 500, json }), { times: 1 });
  await open("/configuration");
  await expect(page.getByRole("alert")).toContainText("the disk failed");
  await page.getByRole("button", { name: "Retry" }).click();
  await expect(page.getByText("data_dir", { exact: true })).toBeVisible();
});

test("a viewer cannot change the cluster or read its configuration", async ({ page, open }) => {
  await open("/cluster", "viewer");
  await expect(page.getByRole("button", { name: "Add shards" })).toBeDisabled();
  await expect(page.getByRole("link", { name: "Configuration" })).toBeHidden();
  expect((await page.request.post("/admin/moves?do=pause")).status()).toBe(403);
  await open("/configuration", "viewer");
  await expect(page.getByText("Your role cannot open this page")).toBeVisible();
});
