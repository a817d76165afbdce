import type { Theme } from "vitepress";
import DefaultTheme from "vitepress/theme";
import "./style.css";
import { useTabs } from "./tabs";

export default { extends: DefaultTheme, setup: useTabs } satisfies Theme;
