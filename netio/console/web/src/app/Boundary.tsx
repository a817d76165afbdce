import { Component, type ReactNode } from "react";
import { Failure } from "../ui";

/** Shows an error in place of a page that throws while rendering, so that navigation still works. */
export class Boundary extends Component<{ children: ReactNode }, { error?: Error }> {
  override state: { error?: Error } = {};

  static getDerivedStateFromError(error: Error) {
    return { error };
  }

  override render() {
    if (!this.state.error) return this.props.children;
    return (
      <Failure
        title="This page could not be shown"
        error={this.state.error}
        retry={() => this.setState({ error: undefined })}
      />
    );
  }
}
