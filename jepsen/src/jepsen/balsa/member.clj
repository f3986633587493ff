(ns jepsen.balsa.member
  "The register workload with membership changes: servers are removed and rejoin without data, or lose their disks."
  (:require [jepsen.balsa.nemesis :as nemesis]
            [jepsen.balsa.register :as register]))

(def ^:private more-time-s
  "How long an inconclusive run may continue past its time limit. This time is long, because a server is removed or wiped
  only while all servers are up to date. On a slow machine, that state is rare if the test also has the :kill fault."
  360)

(defn workload
  "Returns the register workload, with the :member and :wipe faults in addition to the requested ones."
  [{:keys [faults] :as opts}]
  (assoc (register/workload opts)
         :more-time more-time-s
         :faults (merge faults (select-keys nemesis/faults [:member :wipe]))))
