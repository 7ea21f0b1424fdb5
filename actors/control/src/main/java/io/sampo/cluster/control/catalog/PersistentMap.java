package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map whose versions share their unchanged parts. A lookup or an update takes
 * logarithmic time, and so does finding each {@linkplain #changesSince change} between two
 * versions. Keys and values must not be null.
 *
 * <p>It is a weight-balanced tree with the parameters (3, 2) of Hirai and Yamamoto (2011).
 */
@SuppressWarnings("ReferenceEquality") // two versions share a subtree as the same object
public final class PersistentMap<K, V> extends AbstractMap<K, V> {
  /** A subtree may weigh at most this many times as much as its sibling. */
  private static final int MAX_IMBALANCE = 3;

  /** A single rotation suffices if the inner subtree weighs less than this times the outer one. */
  private static final int SINGLE_ROTATION_RATIO = 2;

  private static final PersistentMap<?, ?> EMPTY = new PersistentMap<>(naturalOrder(), null);

  private final Comparator<? super K> order;
  private final @Nullable Node<K, V> root;

  /**
   * A key whose value differs between two maps.
   *
   * @param before {@code null} if the key was added
   * @param after {@code null} if the key was removed
   */
  public record Change<K, V>(K key, @Nullable V before, @Nullable V after) {}

  private record Node<K, V>(
      K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right, int size) {
    Node(K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
      this(key, value, left, right, sizeOf(left) + 1 + sizeOf(right));
    }

    Node<K, V> over(@Nullable Node<K, V> newLeft, @Nullable Node<K, V> newRight) {
      return new Node<>(key, value, newLeft, newRight);
    }
  }

  private PersistentMap(Comparator<? super K> order, @Nullable Node<K, V> root) {
    this.order = order;
    this.root = root;
  }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  private PersistentMap(Map<K, V> entries) {
    this(naturalOrder(), build(List.copyOf(new TreeMap<>(entries).entrySet())));
  }

  /** Returns the empty map in the natural order of its keys. */
  @SuppressWarnings("unchecked") // it holds no key or value
  public static <K extends Comparable<K>, V> PersistentMap<K, V> empty() {
    return (PersistentMap<K, V>) EMPTY;
  }

  public static <K, V> PersistentMap<K, V> empty(Comparator<? super K> order) {
    return new PersistentMap<>(order, null);
  }

  /** Returns the entries in the natural order of their keys, without copying them if possible. */
  public static <K extends Comparable<K>, V> PersistentMap<K, V> copyOf(Map<K, V> entries) {
    return entries instanceof PersistentMap<K, V> same && same.order.equals(naturalOrder())
        ? same
        : new PersistentMap<>(entries);
  }

  @SuppressWarnings("unchecked") // the factories accept only comparable keys
  private static <K> Comparator<K> naturalOrder() {
    return (Comparator<K>) Comparator.<String>naturalOrder();
  }

  private static <K, V> @Nullable Node<K, V> build(List<Entry<K, V>> sorted) {
    if (sorted.isEmpty()) {
      return null;
    }
    int middle = sorted.size() / 2;
    return new Node<>(
        sorted.get(middle).getKey(),
        Objects.requireNonNull(sorted.get(middle).getValue()),
        build(sorted.subList(0, middle)),
        build(sorted.subList(middle + 1, sorted.size())));
  }

  /** Returns a map in which the key has this value, or is absent if the value is null. */
  public PersistentMap<K, V> with(K key, @Nullable V value) {
    if (get(key) == value) {
      return this;
    }
    return new PersistentMap<>(order, value == null ? delete(root, key) : insert(root, key, value));
  }

  public PersistentMap<K, V> without(K key) {
    return with(key, null);
  }

  private Node<K, V> insert(@Nullable Node<K, V> node, K key, V value) {
    if (node == null) {
      return new Node<>(key, value, null, null);
    }
    int side = order.compare(key, node.key);
    if (side == 0) {
      return new Node<>(key, value, node.left, node.right);
    }
    return side < 0
        ? balance(node, insert(node.left, key, value), node.right)
        : balance(node, node.left, insert(node.right, key, value));
  }

  private @Nullable Node<K, V> delete(@Nullable Node<K, V> node, K key) {
    if (node == null) {
      return null;
    }
    int side = order.compare(key, node.key);
    if (side != 0) {
      return side < 0
          ? balance(node, delete(node.left, key), node.right)
          : balance(node, node.left, delete(node.right, key));
    }
    if (node.right == null) {
      return node.left;
    }
    var successor = nodeAt(node.right, 0);
    return balance(successor, node.left, delete(node.right, successor.key));
  }

  /** Joins two subtrees under the entry of {@code top}, after one has grown or shrunk by one. */
  private static <K, V> Node<K, V> balance(
      Node<K, V> top, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
    if (right != null && weight(right) > MAX_IMBALANCE * weight(left)) {
      var inner = right.left;
      return inner == null || weight(inner) < SINGLE_ROTATION_RATIO * weight(right.right)
          ? right.over(top.over(left, inner), right.right)
          : inner.over(top.over(left, inner.left), right.over(inner.right, right.right));
    }
    if (left != null && weight(left) > MAX_IMBALANCE * weight(right)) {
      var inner = left.right;
      return inner == null || weight(inner) < SINGLE_ROTATION_RATIO * weight(left.left)
          ? left.over(left.left, top.over(inner, right))
          : inner.over(left.over(left.left, inner.left), top.over(inner.right, right));
    }
    return top.over(left, right);
  }

  private static int weight(@Nullable Node<?, ?> node) {
    return sizeOf(node) + 1;
  }

  private static int sizeOf(@Nullable Node<?, ?> node) {
    return node == null ? 0 : node.size;
  }

  private static <K, V> Node<K, V> nodeAt(@Nullable Node<K, V> node, int position) {
    if (node == null) {
      throw new NoSuchElementException();
    }
    int before = sizeOf(node.left);
    if (position == before) {
      return node;
    }
    return position < before
        ? nodeAt(node.left, position)
        : nodeAt(node.right, position - before - 1);
  }

  /** Returns the value at a position in key order. */
  V valueAt(int position) {
    return nodeAt(root, Objects.checkIndex(position, size())).value;
  }

  /**
   * Returns the keys whose values are not equal in the two maps, in key order. Shared subtrees are
   * skipped, so only unrelated maps are compared entry by entry. Both must have the same order.
   */
  public List<Change<K, V>> changesSince(PersistentMap<K, V> earlier) {
    if (root == earlier.root) {
      return List.of();
    }
    var changes = new ArrayList<Change<K, V>>();
    var before = new Cursor<>(earlier.root);
    var after = new Cursor<>(root);
    while (before.hasNext() || after.hasNext()) {
      if (before.subtree == after.subtree) {
        before.subtree = null;
        after.subtree = null;
        compareNext(before, after, changes);
      } else {
        (sizeOf(before.subtree) > sizeOf(after.subtree) ? before : after).descend();
      }
    }
    return changes;
  }

  /** Consumes the lowest remaining key. Neither cursor may stand before a subtree. */
  private void compareNext(Cursor<K, V> before, Cursor<K, V> after, List<Change<K, V>> changes) {
    var old = before.parents.peek();
    var now = after.parents.peek();
    int side = old == null || now == null ? 0 : order.compare(old.key, now.key);
    var removed = old != null && side <= 0 ? before.next() : null;
    var added = now != null && side >= 0 ? after.next() : null;
    if (added == null) {
      if (removed != null) {
        changes.add(new Change<>(removed.getKey(), removed.getValue(), null));
      }
    } else if (removed == null) {
      changes.add(new Change<>(added.getKey(), null, added.getValue()));
    } else if (!Objects.equals(removed.getValue(), added.getValue())) {
      changes.add(new Change<>(added.getKey(), removed.getValue(), added.getValue()));
    }
  }

  /** A position in key order: next comes {@code subtree}, then each parent and its right side. */
  private static final class Cursor<K, V> implements Iterator<Entry<K, V>> {
    private final Deque<Node<K, V>> parents = new ArrayDeque<>();
    private @Nullable Node<K, V> subtree;

    Cursor(@Nullable Node<K, V> root) {
      subtree = root;
    }

    void descend() {
      var node = Objects.requireNonNull(subtree);
      parents.push(node);
      subtree = node.left;
    }

    @Override
    public boolean hasNext() {
      return subtree != null || !parents.isEmpty();
    }

    @Override
    public Entry<K, V> next() {
      while (subtree != null) {
        descend();
      }
      var node = parents.pop();
      subtree = node.right;
      return Map.entry(node.key, node.value);
    }
  }

  @Override
  @SuppressWarnings("unchecked") // as in TreeMap, a key of another type fails the comparison
  public @Nullable V get(Object key) {
    var node = root;
    while (node != null) {
      int side = order.compare((K) key, node.key);
      if (side == 0) {
        return node.value;
      }
      node = side < 0 ? node.left : node.right;
    }
    return null;
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public int size() {
    return sizeOf(root);
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Entry<K, V>> iterator() {
        return new Cursor<>(root);
      }

      @Override
      public int size() {
        return sizeOf(root);
      }
    };
  }

  public K lastKey() {
    return nodeAt(root, size() - 1).key;
  }

  /** Copies the entries from {@code from}, inclusive, to {@code to}, exclusive. */
  public PersistentMap<K, V> subMap(K from, K to) {
    var entries = new ArrayList<Entry<K, V>>();
    collect(root, from, to, entries);
    return new PersistentMap<>(order, build(entries));
  }

  private void collect(@Nullable Node<K, V> node, K from, K to, List<Entry<K, V>> into) {
    if (node == null) {
      return;
    }
    boolean reachesStart = order.compare(node.key, from) >= 0;
    boolean precedesEnd = order.compare(node.key, to) < 0;
    if (reachesStart) {
      collect(node.left, from, to, into);
    }
    if (reachesStart && precedesEnd) {
      into.add(Map.entry(node.key, node.value));
    }
    if (precedesEnd) {
      collect(node.right, from, to, into);
    }
  }

  @Override
  @SuppressWarnings("unchecked") // the keys were found comparable, and values are only compared
  public boolean equals(@Nullable Object other) {
    if (other instanceof PersistentMap<?, ?> map && hasComparableKeys(map)) {
      return size() == map.size() && changesSince((PersistentMap<K, V>) map).isEmpty();
    }
    return super.equals(other);
  }

  private boolean hasComparableKeys(PersistentMap<?, ?> other) {
    return order.equals(other.order)
        && root != null
        && other.root != null
        && root.key.getClass() == other.root.key.getClass();
  }

  @Override
  public int hashCode() {
    return super.hashCode();
  }
}
