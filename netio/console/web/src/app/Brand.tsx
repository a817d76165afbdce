import { Group, Text } from "@mantine/core";
import logo from "./logo.svg";

/** The logo and the product name. */
export function Brand() {
  return (
    <Group gap={10}>
      <img src={logo} alt="" width={26} height={26} />
      <Text fz={17} fw={680} lts="-0.02em">
        Throng
      </Text>
    </Group>
  );
}
