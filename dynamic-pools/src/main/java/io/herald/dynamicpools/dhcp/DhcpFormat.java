package io.herald.dynamicpools.dhcp;

/** The offsets and option codes of a DHCP message (RFC 2131 and 2132). */
final class DhcpFormat {
  static final int TRANSACTION = 4;
  static final int SECONDS = 8;
  static final int FLAGS = 10;
  static final int CLIENT_ADDRESS = 12;
  static final int YOUR_ADDRESS = 16;
  static final int CLIENT_MAC = 28;
  static final int SERVER_NAME = 44;
  static final int FILE = 108;
  static final int COOKIE = 236;
  static final int OPTIONS = 240;

  static final int MAGIC_COOKIE = 0x63825363;

  static final int PAD = 0;
  static final int SUBNET_MASK = 1;
  static final int HOST_NAME = 12;
  static final int REQUESTED_ADDRESS = 50;
  static final int LEASE_TIME = 51;
  static final int OVERLOAD = 52;
  static final int MESSAGE_TYPE = 53;
  static final int SERVER_ID = 54;
  static final int PARAMETER_LIST = 55;
  static final int CLIENT_ID = 61;
  static final int END = 255;

  private DhcpFormat() {}
}
