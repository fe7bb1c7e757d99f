package io.herald.lab.network;

import com.sun.jna.LastErrorException;
import com.sun.jna.Library;
import com.sun.jna.Native;

/** The few C library calls that have no equivalent in the JDK. */
interface Libc extends Library {
  Libc INSTANCE = Native.load("c", Libc.class);

  int O_RDONLY = 0;
  int CLONE_NEWNET = 0x40000000;
  int SIGSTOP = 19;
  int SIGCONT = 18;
  int SIGTERM = 15;
  int SIGKILL = 9;

  int open(String path, int flags) throws LastErrorException;

  int close(int fd) throws LastErrorException;

  /** Moves only the calling thread into a namespace. See {@code setns(2)}. */
  int setns(int fd, int nstype) throws LastErrorException;

  int kill(int pid, int signal) throws LastErrorException;
}
