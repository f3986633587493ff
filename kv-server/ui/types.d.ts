/** Types of the API responses, limited to the parts that the dashboard uses. See openapi.yaml for the complete schemas. */

type ServerId = string;

interface Member {
  id: ServerId;
  role: 'voter' | 'learner';
  httpUrl: string | null;
  isLeader: boolean;
  health?: 'up' | 'slow' | 'stuck' | 'behind' | 'cut-off' | 'down' | 'unknown';
}

interface Cluster {
  clusterId: string;
  leader: ServerId | null;
  term: number;
  members: Member[];
  health?: 'healthy' | 'degraded' | 'unavailable' | 'unknown';
  healthSummary: string;
  findings: Finding[];
}

interface Finding {
  name: string;
  where: string;
  what: string;
  mend: string;
}

interface Status {
  id: ServerId;
  role: 'follower' | 'pre-candidate' | 'candidate' | 'leader';
  leader: ServerId | null;
  leaderUrl: string | null;
  term: number;
  revision: number;
  logBytes: number;
  stateBytes: number;
  writable: boolean;
  setAsideStores: number;
  version: string;
  clusterId: string;
  uptimeSeconds: number;
}

/** Latency histograms since the server started: one count per upper bound in `upToMicros`, plus one for slower operations. */
interface Operations {
  upToMicros: number[];
  writes: number[];
  reads: number[];
}

interface ServerReport {
  status: Status;
  roomBytes: number;
  quotaFreeBytes: number;
  followers: { id: ServerId; lag: number; sinceContactMillis: number }[];
  operations: Operations;
}

interface Unreachable {
  node: ServerId;
  reason: string;
}

interface Servers {
  servers: ServerReport[];
  unreachable: Unreachable[];
}

interface Election {
  term: number;
  at: string;
  trigger: string;
  leader: ServerId | null;
  previousLeader: ServerId | null;
  durationMillis: number | null;
  leaderlessMillis: number | null;
  explanation: string;
}

interface Vote {
  candidate: ServerId;
  voter: ServerId;
  preVote: boolean;
  granted: boolean;
  reason: string;
}

interface ElectionParts extends Election {
  nodes: { node: ServerId; at: string; trigger: string; outcome: string; votes: Vote[] }[];
  unreachable: Unreachable[];
}

interface Value {
  value: string;
  encoding: 'utf8' | 'base64';
}

interface KeyValue extends Value {
  key: string;
  version: number;
  createRevision: number;
  modRevision: number;
  lease?: number | string;
}

interface KeyPage {
  items: KeyValue[];
  folders: string[];
  more: boolean;
  cursor?: string;
  revision: number;
}

type KeyVersion =
  | ({ type: 'put'; revision: number; time?: string; leaseEnded?: true } & KeyValue)
  | { type: 'delete'; revision: number; time?: string; key: string; expired?: true };

interface VersionPage {
  items: KeyVersion[];
  more: boolean;
  cursor?: string;
  oldest: number;
}

interface Place {
  lease: number;
  value: string;
  ttlMillis: number;
  remainingMillis: number;
}

interface Hold {
  /** Present in the history of a prefix. */
  name?: string;
  fence: number;
  value: string;
  user: string | null;
  start: string | null;
  end: string | null;
  state: 'held' | 'released' | 'expired' | 'revoked' | 'abandoned' | 'unknown';
  endedBy: string | null;
  askedToStepDown?: boolean;
  askedBy?: string | null;
  reportedCause?: string | null;
  reportedText?: string | null;
}

interface LockHistory {
  server: string;
  completeSince: string;
  holders: Hold[];
  cursor?: string;
}

interface HeldLock {
  name: string;
  fence: number;
  value: string;
  ttlMillis: number;
  remainingMillis: number;
  queue: Place[];
  queueIsLonger: boolean;
}

interface LockPage {
  items: HeldLock[];
  more: boolean;
  cursor?: string;
}

interface Grant {
  prefix: string;
  /** Present if the grant covers only this key. */
  key?: string;
  rights: ('read' | 'write' | 'lock' | 'watch')[];
}

interface Access {
  enabled: boolean;
  user: string | null;
  roles: string[];
  grants: Grant[];
  cluster: 'view' | 'operate' | null;
}

type WatchEvent =
  | ({ type: 'put'; revision: number } & KeyValue)
  | { type: 'delete'; revision: number; key: string; expired?: true }
  | { type: 'progress'; revision: number }
  | { type: 'compacted'; oldest: number }
  | { type: 'no-leader' };

/** The body of an error response. */
interface ProblemBody {
  title: string;
  detail: string;
  code: string;
  outcome: 'not_applied' | 'unknown';
  retryable: boolean;
}
