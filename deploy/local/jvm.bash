# shellcheck shell=bash
# Selects the JVM, its flags and its class data sharing archive. Sourced by the launchers, which set JAR and may set ARCHIVES,
# the directory of the class archives (default: the jar's directory).
# shellcheck disable=SC2034 # used by the scripts that source this file

JAVA_MIN=25
JAVA=
JAVA_BUILD=
JAVA_MAJOR=

# Every JVM reads options from these variables, so they are often meant for another program.
OPTION_VARIABLES=(JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS)

# Exit codes; `cluster help` lists them too.
EXIT_FAILED=1
EXIT_USAGE=2
EXIT_NO_JAVA=3
EXIT_BUILD=4
EXIT_STATE=5

# Switches to C.UTF-8, if it is installed. Saves the caller's LC_ALL, so that the subcommands `lock`, `elect` and `pull` can restore
# it for their child processes.
LOCALE_FLAG=
use_utf8() {
  LOCALE_FLAG=${LOCALE_FLAG:--Dbalsa.callerLocale=${LC_ALL+=$LC_ALL}}
  { export LC_ALL=C.UTF-8; } 2>/dev/null
}

# The JVM cannot handle non-ASCII text in an ASCII locale, as under cron. It also uses ASCII if any category names a locale that is
# not installed, as ssh often forwards, for which `locale` prints a warning. A minimal image has neither locales nor that program.
CHARMAP=$(locale charmap 2>&1) || CHARMAP=ANSI_X3.4-1968
[[ $CHARMAP != ANSI_X3.4-1968 && $CHARMAP != *$'\n'* ]] || use_utf8

# die CODE MESSAGE: prints the message on stderr and exits with the code.
die() {
  local code=$1
  shift
  printf '%s: %s\n' "${0##*/}" "$*" >&2
  exit "$code"
}

# Sets JAVA to the java in JAVA_HOME or on the PATH, and exits if it is too old. Sets JAVA_BUILD to a string that identifies the
# JVM's build.
find_java() {
  if [[ -n ${JAVA_HOME:-} ]]; then
    JAVA=$JAVA_HOME/bin/java
    [[ -x $JAVA ]] || die $EXIT_NO_JAVA "JAVA_HOME is $JAVA_HOME, but there is no bin/java in it"
  else
    JAVA=$(command -v java) || die $EXIT_NO_JAVA "no java found: install JDK $JAVA_MIN or later, or set JAVA_HOME"
  fi
  local binary=$JAVA target release version=
  # Patterns are kept in variables because bash versions differ in how they quote inline ones.
  local in_release=$'(^|\n)JAVA_VERSION="([^"]+)"' in_output=' version "([^"]+)"'
  # A distribution's java is a chain of links into this directory, and following each link takes a process.
  for target in /usr/lib/jvm/*/bin/java; do
    [[ ! -L $binary || -L $target || ! $binary -ef $target ]] || binary=$target
  done
  while [[ -L $binary ]]; do
    target=$(readlink "$binary")
    [[ $target == /* ]] || target=${binary%/*}/$target
    binary=$target
  done
  # Reading the JDK's release file is much faster than starting a JVM. The file is next to the bin directory of the resolved
  # binary.
  release=${binary%/*}/../release
  if [[ $binary == */bin/java && -r $release ]]; then
    JAVA_BUILD=$(<"$release")
    [[ ! $JAVA_BUILD =~ $in_release ]] || version=${BASH_REMATCH[2]}
  fi
  if [[ -z $version ]]; then
    JAVA_BUILD=$(unset "${OPTION_VARIABLES[@]}" && "$JAVA" -version 2>&1) || true
    [[ ! $JAVA_BUILD =~ $in_output ]] || version=${BASH_REMATCH[1]}
  fi
  JAVA_MAJOR=${version%%[.-]*}
  # Up to Java 8, the version began with "1.", so JAVA_MAJOR is 1 and the minimum version check fails as it should.
  [[ $JAVA_MAJOR =~ ^[0-9]+$ ]] || die $EXIT_NO_JAVA "cannot determine the version of $JAVA"
  # The Debian package installs a newer Java, but another program may need the older one to stay the default.
  if ((JAVA_MAJOR < JAVA_MIN)) && [[ -z ${JAVA_HOME:-} ]]; then
    for target in /usr/lib/jvm/*-"$JAVA_MIN"-*; do
      [[ -x $target/bin/java ]] || continue
      JAVA_HOME=$target find_java
      return
    done
  fi
  ((JAVA_MAJOR >= JAVA_MIN)) || die $EXIT_NO_JAVA "$JAVA is Java $version; Balsa needs $JAVA_MIN or later"
  JAVA_VERSION=$version
}

# accepts_option server|command|file OPTION: succeeds if Balsa's JVM should get this option from the environment.
# - A server gets all but another jar's class archive or AOT cache, and a debugger, whose port only one process can open.
# - A command gets the system properties, such as a trust store, unless they open a port or name another program's classes. It also
#   gets limits on memory, if they leave it enough, and a file that has only such options.
accepts_option() {
  local file ample='^-(Xmx|XX:MaxDirectMemorySize=)([1-9][0-9]*[gG]|(6[4-9]|[7-9][0-9]|[1-9][0-9]{2,})[mM])$'
  if [[ $1 == server ]]; then
    case $2 in
      -XX:AOT* | -XX:SharedArchiveFile=* | -XX:ArchiveClassesAtExit=* | -XX:+AutoCreateSharedArchive | -Xshare:on) return 1 ;;
      -agentlib:jdwp* | -Xrunjdwp*) return 1 ;;
      *) return 0 ;;
    esac
  fi
  case $2 in
    -Dcom.sun.management.* | -Djava.security.manager* | -Djava.system.class.loader=* | -Djava.util.logging.manager=*) return 1 ;;
    -D*) return 0 ;;
    # A JVM needs these to start under ulimit -v.
    -XX:CompressedClassSpaceSize=* | -XX:ReservedCodeCacheSize=* | -XX:MaxMetaspaceSize=* | -XX:MaxRAM=*) return 0 ;;
    -XX:ActiveProcessorCount=* | -XX:MaxRAMPercentage=*) return 0 ;;
    # A file's options are not copied into the variable, because the JVM prints that, and the file may have a password.
    @* | -XX:VMOptionsFile=*)
      file=${2#@}
      file=${file#-XX:VMOptionsFile=}
      [[ $1 == command && -f $file ]] && (select_options file "$(grep -v '^ *#' "$file")")
      ;;
    *) [[ $2 =~ $ample ]] ;;
  esac
}

# select_options server|command|file TEXT: sets SELECTED to the accepted options in the text. Fails if it has any others.
select_options() {
  local rest=$2 option status=0 quote="[\"']"
  local first=$'^[[:space:]]*(([^[:space:]"\']|"[^"]*"|\'[^\']*\')+)(.*)$'
  SELECTED=
  while [[ $rest =~ $first ]]; do
    option=${BASH_REMATCH[1]} rest=${BASH_REMATCH[3]}
    if accepts_option "$1" "${option//$quote/}"; then
      SELECTED+=${SELECTED:+ }$option
    else
      status=1
    fi
  done
  return $status
}

# filter_options server|command: removes the other options from this shell's environment, and sets FILTER_CODE to the shell code
# that does so. That code saves each original in BALSA_CALLER_NAME, from which Balsa restores it for the user's programs.
filter_options() {
  local name code
  FILTER_CODE=
  for name in "${OPTION_VARIABLES[@]}"; do
    if ! select_options "$1" "${!name:-}"; then
      printf -v code 'export %s=%q %s=%q; ' "BALSA_CALLER_$name" "${!name}" "$name" "$SELECTED"
      FILTER_CODE+=$code
      [[ -n $SELECTED ]] || FILTER_CODE+="unset $name; "
    fi
  done
  eval "$FILTER_CODE"
}

# collector_flag NAME: prints the flag that selects this garbage collector, unless the environment already selects one. The JVM
# does not start if two collectors are selected.
collector_flag() {
  local selected='-XX:[+]Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC'
  [[ "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" =~ $selected ]] || echo "-XX:+Use$1GC"
}
COLLECTOR=$(collector_flag Serial)

# The server's default JVM flags:
# - The heap starts small and grows on demand. The JVM's default initial size is 1/64 of the machine's memory.
# - The young generation is large enough that few requests and log entries are promoted to the old generation. This avoids
#   full collections, which pause a server for about 50 ms, and longer with thousands of connections.
# - Survivor spaces may fill to 85%; the default leaves half of each unused.
# - The optimizing compiler's thresholds for loops are four times the default. Otherwise, servers that share a few cores spend
#   their first seconds compiling startup code. Methods called for every request are compiled as early as usual.
# - The optimizing compiler inlines only small methods. By default, it compiles the same long call chains into each caller. That
#   takes half of a busy server's CPU time for more than a minute after a start or a failover.
# - Direct memory holds the key index (20 to 40 bytes per key) and must fit as many keys as the default quota allows.
SERVER_JVM_OPTS=${BALSA_JAVA_OPTS:--Xms44m -Xmx${BALSA_HEAP:-256m} -XX:MaxDirectMemorySize=4g -XX:NewSize=28m -XX:MaxNewSize=28m -XX:SurvivorRatio=3 \
-XX:TargetSurvivorRatio=85 $COLLECTOR -XX:Tier4MinInvocationThreshold=2400 -XX:Tier4CompileThreshold=60000 \
-XX:Tier4BackEdgeThreshold=160000 -XX:FreqInlineSize=100 -XX:InlineSmallCode=500}

# Keeps the JIT compilers from the code that parses options and generates classes, which is hot only during the start.
INTERPRET_STARTUP=(-XX:CompileCommand=quiet
  '-XX:CompileCommand=exclude,'{picocli,org.objectweb.asm,jdk.internal.classfile,sun.reflect.annotation}'.*::*')

# Every two seconds, returns native memory freed by the compilers and LMDB to the operating system. The first two flags let a
# server start even if JAVA_TOOL_OPTIONS has options that are meant for another program's JVM.
TRIM_NATIVE_HEAP=(-XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockExperimentalVMOptions -XX:TrimNativeHeapInterval=2000)

# The flags for creating and using an AOT cache:
# - The cache excludes machine code. A container image may be built on one CPU and run on another, where that code could
#   crash (JDK-8388703).
# - By default, the JVM delays profiling, and thus optimizing, the methods that were rarely called during training. The
#   training run is short, so the delay factors of 1 disable that delay.
AOT_OPTS=(-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching -XX:Tier0ProfileDelayFactor=1
  -XX:Tier2ProfileDelayFactor=1 -Xlog:aot=off -Xlog:cds=off)

# Client commands are short-lived, so they write no statistics file for jstat. They use only the
# fast C1 compiler, and only for methods that are called about a thousand times, such as those in a TLS handshake.
COMMAND_JVM_OPTS=(-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=4 -XX:-UsePerfData)

# A command's standard output is data, but by default the JVM prints its warnings there.
QUIET_STDOUT=(-Xlog:disable '-Xlog:all=warning,cds=off,cds+dynamic=off:stderr' -XX:+DisplayVMOutputToStderr)

check_heap() {
  local size='^([1-9][0-9]{2,}[mM]|[1-9][0-9]*[gG])$'
  [[ $BALSA_HEAP =~ $size ]] || die 2 "BALSA_HEAP must be a size of at least 100m, such as 512m or 2g, not '$BALSA_HEAP'"
}

# Sets FLAGS to all JVM flags of a server, and filters the options in the environment.
server_flags() {
  filter_options server
  if [[ -n ${BALSA_HEAP:-} ]]; then
    check_heap
    [[ -z ${BALSA_JAVA_OPTS:-} ]] || die 2 "BALSA_JAVA_OPTS replaces all JVM flags: put -Xmx there, and unset BALSA_HEAP"
  fi
  read -ra FLAGS <<<"${SERVER_JVM_OPTS//$'\n'/ }"
  [[ -n ${BALSA_JAVA_OPTS:-} ]] || FLAGS+=("${INTERPRET_STARTUP[@]}" "${TRIM_NATIVE_HEAP[@]}")
  common_flags server
}

# Sets FLAGS to the JVM flags of a client command, and filters the options in the environment.
command_flags() {
  filter_options command
  FLAGS=("${COMMAND_JVM_OPTS[@]}" -XX:+UseSerialGC "${QUIET_STDOUT[@]}")
  common_flags command
}

# Sets FLAGS for the restore, recover and shrink commands, which open a store and need more memory. Their maximum heap size is
# BALSA_HEAP if that is set, and otherwise half of the machine's memory.
store_flags() {
  command_flags
  FLAGS+=(-Xms44m -Xmn28m -XX:MaxRAMPercentage=50 -XX:MaxDirectMemorySize=4g)
  if [[ -n ${BALSA_HEAP:-} ]]; then
    check_heap
    FLAGS+=("-Xmx$BALSA_HEAP")
  fi
}

# launch_code COMMAND: prints the shell code with which a launcher execs the JVM.
launch_code() {
  case $1 in
    server) server_flags ;;
    restore | recover | shrink) store_flags ;;
    *) command_flags ;;
  esac
  # The names of pushed and pulled files are UTF-8 in every locale.
  [[ $1 != push && $1 != pull || $CHARMAP == UTF-8 ]] || use_utf8
  if [[ -n $LOCALE_FLAG ]]; then
    echo '{ export LC_ALL=C.UTF-8; } 2>/dev/null'
    # If the first argument is an option, the command is unknown here and may be lock, elect or pull.
    [[ $1 != lock && $1 != elect && $1 != pull && $1 != -* ]] || FLAGS+=("$LOCALE_FLAG")
  fi
  printf '%s' "$FILTER_CODE"
  printf '%q ' exec "$JAVA" "${FLAGS[@]}" -jar "$JAR"
}

common_flags() {
  local archive cache
  archive=$(class_archive "$1")
  FLAGS+=(--sun-misc-unsafe-memory-access=allow) # Optional: lets Netty and JNR use their faster code.
  if [[ $1 == server ]] && cache=$(aot_cache) && [[ -s $cache && -r $cache ]]; then
    FLAGS+=("-XX:AOTCache=$cache" "${AOT_OPTS[@]}")
  elif [[ -f $archive ]]; then
    # The class archive halves a server's startup time. A JVM that cannot use the archive starts without it.
    FLAGS+=("-XX:SharedArchiveFile=$archive" -Xlog:cds=off -Xlog:cds+dynamic=off)
  fi
}

# Prints the path of the server's AOT cache, which holds method profiles in addition to classes. Fails unless the JDK is version
# 25. Also fails if the user has set custom JVM flags, because some flags make the JVM ignore the cache, and others, such as
# -Xshare, prevent the JVM from starting with it. The file name includes the jar's checksum, because JDK 25.0.3 would otherwise
# run outdated classes from the cache after the jar is replaced (JDK-8377932).
aot_cache() {
  local archive sum
  [[ $JAVA_MAJOR == 25 && -r $JAR && -z ${BALSA_JAVA_OPTS:-}${JAVA_TOOL_OPTIONS:-}${JDK_JAVA_OPTIONS:-}${_JAVA_OPTIONS:-} ]] || return 1
  archive=$(class_archive server)
  sum=$(cksum <"$JAR")
  echo "${archive%.jsa}-${sum%% *}.aot"
}

# class_archive server|command: prints the path of the server's or the client commands' class archive for this jar and JVM.
class_archive() {
  local jar=${JAR##*/} sum
  sum=$(cksum <<<"$JAVA_BUILD")
  echo "${ARCHIVES:-${JAR%/*}}/${jar%.jar}-${sum%% *}-$1.jsa"
}
