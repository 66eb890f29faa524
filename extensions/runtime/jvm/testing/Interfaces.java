import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Collections;
import java.util.HexFormat;

/** Looks for its own address, as Netty and Spring Cloud do when they start. */
public class Interfaces {
  public static void main(String[] args) throws Exception {
    for (NetworkInterface one : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      InetAddress address = one.getInterfaceAddresses().get(0).getAddress();
      System.out.println(one.getName() + " " + address.getHostAddress() + " " + one.isLoopback() + " " + one.isUp());
    }
    System.out.println(HexFormat.of().formatHex(NetworkInterface.getByInetAddress(InetAddress.getLocalHost()).getHardwareAddress()));
  }
}
