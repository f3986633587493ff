/**
 * How long a run of the task may take before `onOverdue` is called. The views wait 2 s between runs, so with this value they warn
 * of outdated data within 5 s after the server stops responding.
 */
const OVERDUE_MILLIS = 2_500;

/**
 * Runs a task immediately and then periodically, while the page is visible. Runs never overlap.
 *
 * @param {number} millis the pause between two runs
 * @param {() => Promise<void>} task
 * @param {() => void} onOverdue called when a run takes too long; the run continues, so that a slow server stays usable
 * @returns {{ now: () => void, stop: () => void }}
 */
export function repeat(millis, task, onOverdue) {
  let timer = 0;
  let runs = false;
  let again = false;
  let stopped = false;

  async function run() {
    clearTimeout(timer);
    if (stopped || document.hidden) {
      return;
    }
    if (runs) {
      again = true;
      return;
    }
    runs = true;
    const overdue = setTimeout(() => stopped || onOverdue(), OVERDUE_MILLIS);
    try {
      await task();
    } finally {
      clearTimeout(overdue);
      runs = false;
    }
    if (again) {
      again = false;
      void run();
    } else if (!stopped) {
      timer = setTimeout(run, millis);
    }
  }

  document.addEventListener('visibilitychange', run);
  void run();
  return {
    now: run,
    stop: () => {
      stopped = true;
      clearTimeout(timer);
      document.removeEventListener('visibilitychange', run);
    },
  };
}
