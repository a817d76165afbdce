import { Receipt } from "lucide-react";
import { api } from "../../api.gen";
import { definePage, Page } from "../../ui";
import { Purchases } from "./Purchases";

export default definePage({
  path: "/purchases",
  title: "Purchases",
  right: api.purchaseList.scope,
  nav: { section: "Game", icon: Receipt, order: 80 },
  component: () => (
    <Page title="Purchases" description="Validated in-app purchases and subscriptions, newest first.">
      <Purchases />
    </Page>
  ),
});
