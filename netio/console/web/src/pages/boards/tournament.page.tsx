import { definePage } from "../../ui";
import board from "./board.page";

// A tournament has the same page as a leaderboard, but belongs to another entry of the sidebar.
export default definePage({ ...board, path: "/tournaments/board", title: "Tournament" });
