(ns jepsen.balsa.recipes.bugs
  "Planted bugs in the Java client, for use by jepsen.balsa.controls.")

(def controls
  "The controls, each as [bug workload faults options]. A control is a test that must detect a planted bug. Each of the
  client's recipes (lock, election, semaphore, read-write lock, cache and partitions) has a control with direct
  connections, and one with the proxy. Each bug must cause one of the listed :anomalies. Leaked queue entries (:never-back)
  and :uneven shares are detected only at the end of a run, so their controls have a short :time-limit."
  [["an interrupted waiter stays in the lock queue" "client-lock" []
    {:anomalies [:never-back], :time-limit 1}]
   ["a failed renewal extends the lease" "client-lock" []
    {:anomalies [:too-many-holders :ended-early], :via "proxy"}]
   ["a holder resumes its lost lease" "client-lock" [:quorum]
    {:anomalies [:revived]}]
   ["a wait on a shared watch takes another's lock" "client-lock" []
    {:anomalies [:too-many-holders]}]
   ["leadership is released while its task still runs" "client-election" []
    {:anomalies [:ended-early]}]
   ["a deposed leader's work is not interrupted" "client-election" []
    {:anomalies [:unreported-loss], :via "proxy"}]
   ["two clients may take the last permit" "semaphore" []
    {:anomalies [:too-many-in-use :too-many-effects :too-many-holders]}]
   ["an interrupted waiter blocks the semaphore" "semaphore" []
    {:anomalies [:never-back], :via "proxy", :time-limit 1}]
   ["a writer does not wait for the readers" "read-write-lock" []
    {:anomalies [:writer-not-alone :writer-effects-overlap]}]
   ["a new reader overlooks the writers in the queue" "read-write-lock" []
    {:anomalies [:writer-not-alone :writer-effects-overlap]}]
   ["a writer that stops waiting blocks the queue" "read-write-lock" []
    {:anomalies [:never-back], :via "proxy", :time-limit 1}]
   ["a cache shows part of a transaction" "cache" []
    {:anomalies [:inconsistent]}]
   ["a reloaded cache keeps deleted keys" "cache" []
    {:anomalies [:inconsistent], :via "proxy"}]
   ["a partition's commit omits its fencing token" "partitions" []
    {:anomalies [:repeated]}]
   ["a worker hands no partition over" "partitions" []
    {:anomalies [:uneven], :via "proxy", :time-limit 1}]])

(def patches
  "A map from a bug's name to its patches. Bugs that io.balsa.bugs.BugZoo defines are omitted. Each patch is
  [file snippet replacement]."
  {"a failed renewal extends the lease"
   ;; The first patch only shortens a renewal's deadline, so that the renewal fails while the lease is still alive.
   [["client/internal/lease/RenewingLease.java" "Math.min(CALL_NANOS_MAX," "Math.min(quarterNanos / 2,"]
    ["client/internal/lease/RenewingLease.java" "failed(failure);" "renewed(sentAtNanos);"]]

   "a holder resumes its lost lease"
   [["client/internal/lease/RenewingLease.java" "if (isAlive) {" "if (false) {"]]

   "a wait on a shared watch takes another's lock"
   [["client/internal/lock/LockAcquisition.java" "if (holder(shared) == queued.id())" "if (holder(shared) != 0)"]
    ["client/internal/lock/LockAcquisition.java" "() -> holder(shared) == queued.id()" "() -> holder(shared) != 0"]]

   "a deposed leader's work is not interrupted"
   [["client/internal/recipe/Campaign.java" "lease.interruptOnLoss(Thread.currentThread());" ""]]

   "two clients may take the last permit"
   [["client/internal/recipe/Participants.java" "count(keyPrefix(), count)" "count(keyPrefix(), count + 1)"]]

   "a new reader overlooks the writers in the queue"
   [["client/internal/recipe/PermitAttempt.java"
     "queueValues(queue.lock().name(),"
     "queueValues(entry == null ? \"unused\" : queue.lock().name(),"]]

   "an interrupted waiter blocks the semaphore"
   [["client/internal/lock/LockAcquisition.java"
     "queued != null && !isHeld"
     "queued != null && !isHeld && !Thread.currentThread().isInterrupted()"]
    ["client/internal/recipe/SemaphoreQueue.java"
     "try (first;"
     "try ("]
    ["client/internal/recipe/SemaphoreQueue.java"
     "            return null;\n        }"
     "return null; } finally { if (!Thread.currentThread().isInterrupted()) first.close(); }"]]

   "a writer does not wait for the readers"
   [["client/internal/recipe/ReadWriteQueue.java" "readers.areComplete(waiter)" "false"]]

   "a writer that stops waiting blocks the queue"
   [["client/internal/recipe/ReadWriteQueue.java" "first.close();" ""]]

   "a cache shows part of a transaction"
   [["client/internal/cache/PrefixCache.java"
     "apply(changes, entries);"
     "changes.changes();
      for (Change change : changes.changes()) {
        apply(Changes.of(changes.revision(), List.of(change)), entries);
        cachedSnapshot = null;
        advanceTo(changes.revision() - 1);
        lock.writeLock().unlock();
        java.util.concurrent.locks.LockSupport.parkNanos(1_000_000);
        lock.writeLock().lock();
      }"]]

   "a reloaded cache keeps deleted keys"
   [["client/internal/cache/PrefixCache.java"
     "isListingComplete = false;"
     "isListingComplete = false; next.putAll(entries);"]]

   "a partition's commit omits its fencing token"
   [["client/CallOption.java" "case FENCE -> fence = only(" "case FENCE -> only("]]

   "a worker hands no partition over"
   [["client/internal/partition/Share.java" "candidate.handOver(reason.apply(partition));" ""]]})
