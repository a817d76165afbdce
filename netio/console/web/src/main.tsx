import "@mantine/core/styles.css";
import "@mantine/notifications/styles.css";
import "uplot/dist/uPlot.min.css";
import "./app/style.css";

import { MantineProvider } from "@mantine/core";
import { Notifications } from "@mantine/notifications";
import { QueryClientProvider } from "@tanstack/react-query";
import { createRoot } from "react-dom/client";
import { BrowserRouter } from "react-router";
import { App } from "./app/App";
import { colors, theme } from "./app/theme";
import { queries } from "./ui/data";

// The content security policy allows only style elements that carry this nonce. The library that
// locks scrolling behind dialogs reads it from a global variable.
const nonce = document.querySelector<HTMLElement>("meta[name=style-nonce]")?.nonce ?? "";
Object.assign(globalThis, { __webpack_nonce__: nonce });

createRoot(document.getElementById("root")!).render(
  <MantineProvider theme={theme} cssVariablesResolver={colors} defaultColorScheme="auto" getStyleNonce={() => nonce}>
    <Notifications limit={3} position="bottom-center" containerWidth={300} />
    <QueryClientProvider client={queries}>
      <BrowserRouter basename="/console" useTransitions={false}>
        <App />
      </BrowserRouter>
    </QueryClientProvider>
  </MantineProvider>,
);
