import { createTheme, v8CssVariablesResolver, type CSSVariablesResolver } from "@mantine/core";

export const theme = createTheme({
  fontFamily: "Inter, system-ui, sans-serif",
  fontSizes: { xs: "0.75rem", sm: "0.84375rem", md: "0.875rem" },
  fontWeights: { medium: "500" },
  headings: {
    fontWeight: "620",
    sizes: { h1: { fontSize: "1.375rem" }, h2: { fontSize: "0.9375rem" }, h3: { fontSize: "0.875rem" } },
  },
  primaryColor: "iris",
  primaryShade: 8,
  defaultRadius: "md",
  cursorType: "pointer",
  respectReducedMotion: true,
  // prettier-ignore
  colors: {
    iris: ["#f2f0ff", "#e3e0fd", "#cdc7fb", "#b7affa", "#a398f7", "#8b7ef2", "#7869ec", "#6858e6", "#5b4be0", "#4a3bc4"],
    dark: ["#e4e5ee", "#bfc1d2", "#9a9db4", "#74778f", "#34364a", "#292b3c", "#20222f", "#181925", "#11121b", "#0c0d14"],
  },
  components: {
    Badge: { defaultProps: { variant: "light", radius: "sm", tt: "none", fw: 600 } },
    Button: { defaultProps: { fw: 600 } },
    Anchor: { defaultProps: { inherit: true } },
    Tooltip: { defaultProps: { withArrow: true, events: { hover: true, focus: true, touch: true } } },
  },
});

/** The light theme darkens text colours for contrast. */
const overrides = {
  light: {
    "--canvas": "#f6f6fa",
    "--line": "#e4e4ed",
    "--mantine-color-text": "#1c1d2b",
    "--mantine-color-placeholder": "#6c6f85",
    "--mantine-color-dimmed": "#63667c",
    "--mantine-color-error": "#c22525",
    "--mantine-color-red-light-color": "#b92020",
    "--mantine-color-teal-light-color": "#066d4e",
    "--mantine-color-green-light-color": "#216e31",
    "--mantine-color-yellow-light-color": "#8a5200",
    "--mantine-color-orange-light-color": "#a93a09",
  },
  dark: {
    "--canvas": "#11121b",
    "--line": "#292b3c",
    "--mantine-color-error": "#ff8787",
    "--mantine-color-placeholder": "#9194ab",
  },
};

/**
 * The colours that differ between the themes. They start from Mantine 8's, because the default "light-color" shades are
 * almost white in the dark theme, where JSON and warnings would lose their colours.
 */
export const colors: CSSVariablesResolver = (theme) => {
  const { light, dark } = v8CssVariablesResolver(theme);
  return { variables: {}, light: { ...light, ...overrides.light }, dark: { ...dark, ...overrides.dark } };
};
