import type { CallOptions } from "./operation.ts";
import type * as p from "./protocol.gen.ts";

/** A player's own profile, with the wallet and the ways to log in. */
export type Me = p.ProfileUser & { wallet: p.WalletGetReply["amounts"]; identities: p.AccountIdentity[] };

/** Changes to a profile. Omitted fields stay the same. */
export type ProfileChanges = Omit<p.ProfileUpdateRequest, "user"> & { username?: string; displayName?: string };

/** A list's entry with the profile of its user. */
export type WithProfile<T> = T & Omit<p.ProfileUser, keyof T | "id">;

/** The most users in one request for profiles. */
const USERS_MAX = 100;

export async function readMe(api: p.Operations, user: string, options?: CallOptions): Promise<Me> {
  const [{ users }, { amounts }, { identities }] = await Promise.all([
    api.profile.get({ users: [user] }, options),
    api.wallet.get({}, options),
    api.account.find({}, options),
  ]);
  return { ...users[0]!, wallet: amounts, identities };
}

export async function updateProfile(api: p.Operations, changes: ProfileChanges, options?: CallOptions): Promise<void> {
  const { username, displayName, ...rest } = changes;
  if (username !== undefined) await api.account.rename({ name: username }, options);
  if (displayName !== undefined) await api.account.displayName({ name: displayName }, options);
  if (Object.keys(rest).length > 0) await api.profile.update(rest, options);
}

/** Reads all pages of a list of users, and adds their profiles. Deleted users are left out. */
export async function withProfiles<T extends { user: string }>(
  api: p.Operations,
  read: (page: { limit: number; cursor: Uint8Array | null }) => Promise<[T[], Uint8Array | null]>,
  options?: CallOptions,
): Promise<WithProfile<T>[]> {
  const all: WithProfile<T>[] = [];
  let entries: T[];
  let cursor: Uint8Array | null = null;
  do {
    [entries, cursor] = await read({ limit: USERS_MAX, cursor });
    const users =
      entries.length > 0 ? (await api.profile.get({ users: entries.map((e) => e.user) }, options)).users : [];
    for (const entry of entries) {
      const profile = users.find(({ id }) => id === entry.user);
      if (profile) all.push({ ...profile, ...entry });
    }
  } while (cursor?.length);
  return all;
}
